/** Preloaded into a measured command. Prints the CPU seconds and the peak memory in MB as the last line of its output. */
const fs = require('node:fs');

if (require('node:worker_threads').isMainThread) {
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    // `maxRSS` would include the memory that the parent had when it forked.
    const [, kilobytes] = /^VmHWM:\s+(\d+)/m.exec(fs.readFileSync('/proc/self/status', 'latin1'));
    fs.writeSync(1, `${JSON.stringify({ cpu: (user + system) / 1e6, memory: Math.round(kilobytes / 1024) })}\n`);
  });
}
