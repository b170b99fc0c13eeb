/**
 * Lazy access to Node modules that are expensive to load and not always needed. crypto, net and zlib add 5, 4 and 3 ms
 * of CPU time to start-up.
 */

import type * as NodeCrypto from 'node:crypto';
import type * as NodeNet from 'node:net';
import type * as NodeZlib from 'node:zlib';

let crypto: typeof NodeCrypto | undefined;
let net: typeof NodeNet | undefined;
let zlib: typeof NodeZlib | undefined;

export function cryptoModule(): typeof NodeCrypto {
  crypto ??= process.getBuiltinModule('node:crypto');
  return crypto;
}

export function netModule(): typeof NodeNet {
  net ??= process.getBuiltinModule('node:net');
  return net;
}

export function zlibModule(): typeof NodeZlib {
  zlib ??= process.getBuiltinModule('node:zlib');
  return zlib;
}
