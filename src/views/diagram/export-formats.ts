/** The formats that the command `export` and the dashboard's `:export` write, and their limits. */
export const exportFormats = ['text', 'svg', 'chart', 'csv', 'mermaid', 'shiviz', 'html'] as const;
export type ExportFormat = (typeof exportFormats)[number];

/**
 * Maximum number of messages in a diagram, so that it fits on one page. For ShiViz, we limit the number of events
 * instead (`shivizEventsMax`).
 */
export const arrowsMax = { mermaid: 250, svg: 500 } as const;
/** The longest text that Mermaid accepts by default. */
export const mermaidCharactersMax = 50_000;
export const shivizEventsMax = 5_000;
