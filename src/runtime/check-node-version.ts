/**
 * Imported for its side effect by the library entry points: reports an unsupported Node version immediately, instead of
 * failing later with a TypeError. Node 24 is tested; 22.15 is the first version with every required API (zstd was added
 * last).
 */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < 22 || (major === 22 && minor < 15)) {
  throw new Error(
    `kts needs Node.js 24 or newer; this is ${process.version} (${process.execPath}). Get one from nodejs.org, or for this project alone: npm install node@24`,
  );
}
