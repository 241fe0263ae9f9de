/**
 * Vitest turns each use of an imported name into a call of a getter. This plugin reads each name once, which is the
 * same here: tidy.test.ts forbids cycles of imports, and no module assigns to what it exports.
 */
import type { Plugin } from 'vitest/config';

const namedImport = /^import \{([^}]+)\} from ("\.[^"]+");/gm;

export const bindImports: Plugin = {
  name: 'bind-imports',
  enforce: 'post',
  transform(code, file) {
    if (!/\/src\/.+\.tsx?$/.test(file)) return null;
    const bound = code.replace(namedImport, (_, names: string, from: string, at: number) => {
      return `import * as module${at} from ${from}; const {${names.replaceAll(' as ', ': ')}} = module${at};`;
    });
    // Every line keeps its number.
    return { code: bound, map: null };
  },
};
