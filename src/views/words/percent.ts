/** Shares as percentages. A share that is neither 0 nor 1 never reads as 0 % or 100 %. */

/** The finest percentage that a user can set has so many decimals. */
const decimalsMax = 4;
const percentMin = 1 / 10 ** decimalsMax;

/** The percentage, rounded to `decimals`. It gets more decimals where it would be rounded to 0 or 100. */
export function percentOf(share: number, decimals = decimalsMax): number {
  const percent = Math.round(share * 10 ** (decimals + 2)) / 10 ** decimals;
  if ((percent > 0 && percent < 100) || share <= 0 || share >= 1) return percent;
  if (decimals < decimalsMax) return percentOf(share, decimalsMax);
  return percent === 0 ? percentMin : 100 - percentMin;
}

/** A measured share in whole percent, such as "20 %", "<1 %" or ">99 %". */
export function formatShare(share: number): string {
  if (share > 0 && share < 0.01) return '<1 %';
  if (share > 0.99 && share < 1) return '>99 %';
  return `${Math.round(percentOf(share))} %`;
}
