/** Producers that write the wrong thing, and their healthy twins. The catalogue and the tests of the rules share them. */
import type { Finding, Severity } from '../../../../src/addons/diagnosis/finding.ts';

interface Message {
  key: string | null;
  value: string | Buffer | null;
  partition?: number;
  /** Subtracted from the time of writing. */
  ageMs?: number;
  headers?: Record<string, string>;
}

export const event = (at: number): Message => ({ key: `k${at}`, value: `{"id":${at}}` });
export const framed = (id: number, at: number): Buffer =>
  Buffer.from([0, 0, 0, id >> 8, id, ...Buffer.from(`item ${at}`)]);
const update = (at: number) => ({ ...event(at), key: `k${at % 7}` });
const deleteWith = (value: string | null) => (at: number) => (at % 2 ? { ...event(at - 1), value } : event(at));
const twoFormats = (at: number) => (at % 2 ? { ...event(at), value: framed(1, at) } : event(at));

type Write = readonly [messageAt: (at: number) => Message, cause?: Finding['cause'], severity?: Severity];

/** Each topic has two partitions. Those whose names end in `table` are compacted. */
export const WRITES: Readonly<Record<string, Write>> = {
  'empty-deletes-table': [deleteWith(''), 'deletes-ineffective', 'warning'],
  'uncompacted-deletes': [deleteWith(null), 'deletes-ineffective', 'notice'],
  'tombstones-table': [deleteWith(null)],
  'set-table': [(at) => ({ ...update(at), value: '' })],
  'unserialized-objects': [(at) => ({ ...event(at), value: String({}) }), 'placeholders-written', 'warning'],
  'null-text-keys': [(at) => ({ ...event(at), key: 'null' }), 'placeholders-written', 'warning'],
  'missing-payloads': [() => ({ key: null, value: null }), 'placeholders-written', 'notice'],
  'keyless-events': [(at) => ({ ...event(at), key: null })],
  'two-serializers': [twoFormats, 'formats-mixed', 'warning'],
  'double-encoding': [
    (at) => (at % 5 ? event(at) : { ...event(at), value: JSON.stringify(event(at).value) }),
    'formats-mixed',
    'warning',
  ],
  'labelled-formats': [
    (at) => ({ ...twoFormats(at), headers: { 'content-type': `v${at % 2}` } }),
    'formats-mixed',
    'notice',
  ],
  'binary-values': [(at) => ({ ...event(at), value: Buffer.from([at, at, 65, 66, 67, 68, 69]) })],
  'renamed-field': [
    (at) => (at < 50 ? event(at) : { ...event(at), value: `{"ID":${at}}` }),
    'fields-changed',
    'notice',
  ],
  'added-field': [(at) => (at < 50 ? event(at) : { ...event(at), value: `{"id":${at},"tax":0}` })],
  'requeued-event': [(at) => event(at % 4 ? 1 : at), 'records-repeated', 'warning'],
  'requeued-with-headers': [
    () => ({ ...event(1), headers: { 'kafka_dlt-original-topic': 'origin' } }),
    'records-repeated',
    'warning',
  ],
  'endless-attempts': [
    (at) => ({ ...update(at), headers: { 'x-retry-count': String(at) } }),
    'records-repeated',
    'warning',
  ],
  'three-attempts': [(at) => ({ ...event(Math.floor(at / 3)), headers: { 'x-retry-count': String(at % 3) } })],
  'sent-twice': [(at) => event(at >> 1), 'records-repeated', 'warning'],
  'types-in-headers': [(at) => ({ ...event(at >> 1), headers: { 'event-type': at % 2 ? 'paid' : 'created' } })],
  'equal-commands-retry': [
    (at) => ({ ...event(1), headers: { '__connect.errors.topic': 'origin', '__connect.errors.offset': String(at) } }),
    'records-repeated',
    'notice',
  ],
  'numbered-frames': [(at) => ({ ...event(at), value: framed(at + 1, at).subarray(1) })],
  'reread-rows': [(at) => event(at % 20), 'records-repeated', 'notice'],
  'pings-among-events': [(at) => (at % 4 ? { key: 'gateway', value: '{"up":true}' } : event(at))],
  'broadcast-events': [(at) => ({ ...event(at >> 1), partition: at % 2 })],
  'overtaken-updates': [(at) => ({ ...update(at), ageMs: (at % 2) * 5_000 }), 'records-unordered', 'notice'],
  'constant-key-table': [(at) => ({ ...event(at), key: 'user' }), 'keys-unsuitable', 'notice'],
  'unique-keys-table': [event, 'keys-unsuitable', 'notice'],
  'updates-table': [update],
  'fixed-partition': [(at) => ({ ...event(at), partition: 0 }), 'partitions-unused', 'notice'],
  'schema-per-record': [(at) => ({ ...event(at), value: framed(at + 1, at) }), 'ids-churning', 'warning'],
  'many-event-types': [(at) => ({ ...event(at), value: framed(1 + (at % 60), at) })],
};

export const configsOf = (topic: string): Record<string, string> => ({
  'cleanup.policy': topic.endsWith('table') ? 'compact' : 'delete',
});
