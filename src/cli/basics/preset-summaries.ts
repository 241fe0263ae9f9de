/** The five main presets in a few words. Every command loads this for the help, so it imports nothing. */
export const presetSummaries = {
  run: 'the smallest cluster',
  run2: 'three proposers compete',
  run3: 'four clients, one winner',
  multicast: 'atomic broadcast',
  replicas: 'a key-value store',
} as const;
