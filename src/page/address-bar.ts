/** Keeps the address of a page up to date while the user steps. */

/** Safari throws after 100 calls of `history.replaceState` in 30 s, and a held key makes more steps than that. */
const writeIntervalMs = 400;

/** Returns a function that shows an address at once, or else the newest one when the interval is over. */
export function createAddressBar(write: (address: string) => void): (address: string) => void {
  let isResting = false;
  let waiting: string | null = null;
  const show = (address: string): void => {
    waiting = isResting ? address : null;
    if (isResting) return;
    isResting = true;
    setTimeout(() => {
      isResting = false;
      if (waiting !== null) show(waiting);
    }, writeIntervalMs);
    write(address);
  };
  return show;
}
