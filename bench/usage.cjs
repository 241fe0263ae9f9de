/** For `node --require`. At exit, prints the CPU time and peak memory of the process as the last line on stderr. */
process.on('exit', () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  process.stderr.write(`\nusage ${(userCPUTime + systemCPUTime) / 1e6} s ${Math.round(maxRSS / 1024)} MB\n`);
});
