# For pnpm, which does not read `allowScripts` and `overrides` in package.json.
packages: ["."]
allowBuilds:
  esbuild: true
overrides:
  string-width: 9.0.0 # Ink must measure text as we do.
  strip-json-comments: 5.0.3
