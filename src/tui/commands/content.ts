/** What the dashboard can be given to show: at its start, and when the user opens something. */
import type { Playground } from '../../schema/playground.js';
import type { Session } from '../../schema/session.js';
import type { Practice } from '../../views/quiz/practice.js';
import type { HomeTarget } from '../state/menu.js';
import type { Guide } from '../state/state.js';

/** If the run violated a safety property, `onViolation` is called before the session closes. */
export type OpenedSession = { readonly session: Session; readonly onViolation: () => void };

export type OpenRunResult =
  /**
   * `guide` is an optional step-by-step walkthrough of the run. If it can be left, `simulateFrom` returns a paused
   * simulation that begins with the run up to an event.
   */
  | (OpenedSession & {
      readonly ok: true;
      readonly guide?: Guide;
      readonly presetArguments?: readonly string[];
      readonly warning?: string | null;
      readonly simulateFrom?: (event: number) => OpenedSession;
    })
  | { readonly ok: true; readonly playground: Playground; readonly guide?: Guide }
  | { readonly ok: true; readonly practice: Practice }
  | { readonly ok: false; readonly reason: string };

/**
 * The result of opening a home screen item. For a run that needs processes, the result is a `start` function that
 * launches them. The caller ends the previous run before calling `start`.
 */
export type OpenTargetResult = OpenRunResult | { readonly ok: true; start(): Promise<OpenRunResult> };

/** What the dashboard shows first: a search on the home screen, something to open (`to`), or an open session. */
export type InitialContent =
  | { readonly search: string; readonly asksQuestion?: boolean }
  | { readonly to: HomeTarget }
  /**
   * An open session. `isOwned` is set if this dashboard stops the session's processes when it exits. If the run
   * violated a safety property, `onViolation` is called before the session closes.
   */
  | {
      readonly session: Session;
      readonly isOwned?: boolean;
      readonly onViolation?: () => void;
      /** Whether to show the evidence for the first violation once all records are read. */
      readonly showsEvidence?: boolean;
    }
  | { readonly playground: Playground; readonly guide?: Guide };
