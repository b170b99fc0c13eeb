/**
 * Preloaded into a kts node. It makes the node's disk look full, or delays its writes, while a file named `full` or
 * `slow` is next to the log directory. Otherwise the disk is half empty, whatever the machine's own disk is like.
 */
const fs = require('node:fs');
const path = require('node:path');
const { getEnvironmentData, isMainThread, setEnvironmentData } = require('node:worker_threads');

if (isMainThread) setEnvironmentData('node home', path.dirname(process.argv.at(-1)));
const has = (fault) => fs.existsSync(path.join(getEnvironmentData('node home'), fault));

const { statfsSync } = fs;
fs.statfsSync = (...args) => {
  const stat = statfsSync(...args);
  return Object.assign(stat, { bavail: has('full') ? 16 : Math.floor(stat.blocks / 2) });
};

for (const name of ['writeSync', 'writevSync']) {
  const write = fs[name];
  fs[name] = (fd, ...args) => {
    if (fd > 2 && has('slow')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    return write(fd, ...args);
  };
}
