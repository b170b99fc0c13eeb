/**
 * Kafka's Uuid: 16 bytes, printed as 22 characters of unpadded base64url. kts always represents a UUID as that string,
 * which can be compared and used as a map key without allocating an object.
 */
export type Uuid = string;

/** (0, 0): no id. As a directory id, it means MIGRATING. */
export const ZERO_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA';
/** (0, 1): the id of the `__cluster_metadata` topic. As a directory id, it means UNASSIGNED. */
export const METADATA_TOPIC_ID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';
export const UNASSIGNED_DIR: Uuid = METADATA_TOPIC_ID;
export const MIGRATING_DIR: Uuid = ZERO_UUID;
/** (0, 2): the directory id of a replica whose directory is gone. */
export const LOST_DIR: Uuid = 'AAAAAAAAAAAAAAAAAAAAAg';

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const VALUE_OF = new Int8Array(128).fill(-1);
for (let i = 0; i < ALPHABET.length; i++) VALUE_OF[ALPHABET.charCodeAt(i)] = i;

/** Recently used ids and their bytes. Thousands of metadata records name the same topic and log directory. */
const RECENT_SLOTS = 32;
const recentBytes = new Uint8Array(16 * RECENT_SLOTS);
const recentIds: (Uuid | undefined)[] = Array.from({ length: RECENT_SLOTS });

/** Reads 16 bytes at `position`. */
export function uuidFromBytes(bytes: Uint8Array, position = 0): Uuid {
  const slot = (bytes[position + 15] as number) & (RECENT_SLOTS - 1);
  let id = recentIds[slot];
  for (let i = 0; i < 16; i++) {
    const byte = bytes[position + i] as number;
    if (recentBytes[16 * slot + i] !== byte) id = undefined;
    recentBytes[16 * slot + i] = byte;
  }
  id ??= encodeUuid(bytes, position);
  recentIds[slot] = id;
  return id;
}

function encodeUuid(bytes: Uint8Array, position: number): Uuid {
  const codes: number[] = [];
  for (let bit = 0; bit < 128; bit += 6) {
    const at = position + (bit >>> 3);
    const pair = ((bytes[at] as number) << 8) | (bit < 120 ? (bytes[at + 1] as number) : 0);
    codes.push(ALPHABET.charCodeAt((pair >>> (10 - (bit & 7))) & 63));
  }
  return String.fromCharCode(...codes);
}

/** Writes 16 bytes at `position`. Throws a RangeError when the text is not a uuid. */
export function uuidToBytes(uuid: Uuid, target: Uint8Array, position = 0): void {
  if (!tryUuidToBytes(uuid, target, position)) throw new RangeError(`not a uuid (22 characters of base64url): ${uuid}`);
}

/** Like `uuidToBytes`, but returns false when the text is not a uuid. */
export function tryUuidToBytes(uuid: Uuid, target: Uint8Array, position: number): boolean {
  if (uuid.length !== 22) return false;
  const slot = lastByte(uuid) & (RECENT_SLOTS - 1);
  if (recentIds[slot] !== uuid) {
    if (!isUuid(uuid)) return false;
    decodeUuid(uuid, recentBytes, 16 * slot);
    recentIds[slot] = uuid;
  }
  for (let i = 0; i < 16; i++) target[position + i] = recentBytes[16 * slot + i] as number;
  return true;
}

function lastByte(uuid: Uuid): number {
  return ((VALUE_OF[uuid.charCodeAt(20)] as number) << 2) | ((VALUE_OF[uuid.charCodeAt(21)] as number) >>> 4);
}

function decodeUuid(uuid: Uuid, target: Uint8Array, position: number): void {
  let at = position;
  for (let i = 0; i < 20; i += 4) {
    const three =
      (VALUE_OF[uuid.charCodeAt(i)] as number) * 0x40000 +
      ((VALUE_OF[uuid.charCodeAt(i + 1)] as number) << 12) +
      ((VALUE_OF[uuid.charCodeAt(i + 2)] as number) << 6) +
      (VALUE_OF[uuid.charCodeAt(i + 3)] as number);
    target[at++] = three >>> 16;
    target[at++] = three >>> 8;
    target[at++] = three;
  }
  target[at] = lastByte(uuid);
}

/** Reports whether the text is the canonical encoding of 16 bytes. */
export function isUuid(text: string): boolean {
  if (text.length !== 22) return false;
  for (let i = 0; i < 22; i++) {
    const code = text.charCodeAt(i);
    if (code > 127 || (VALUE_OF[code] as number) < 0) return false;
  }
  return ((VALUE_OF[text.charCodeAt(21)] as number) & 15) === 0;
}

/**
 * Returns a random id as Kafka generates it: version 4, not one of the 100 reserved ids, and without a leading dash.
 */
export function randomUuid(randomBytes: (size: number) => Uint8Array): Uuid {
  for (;;) {
    const bytes = randomBytes(16);
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    const uuid = uuidFromBytes(bytes);
    if (!uuid.startsWith('-')) return uuid;
  }
}
