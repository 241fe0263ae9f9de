/** Parses a ratio from 0 to 1 as a user types it: "5%" or "0.05". Returns null for any other text. */
export function parseRatioText(text: string): number | null {
  const [, digits, percent] = /^(\d{1,3}(?:\.\d{1,6})?)(%?)$/.exec(text) ?? [];
  const ratio = percent === '%' ? Number(digits) / 100 : Number(digits);
  return digits !== undefined && ratio <= 1 ? ratio : null;
}
