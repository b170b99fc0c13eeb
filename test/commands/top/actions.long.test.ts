/** The changes of the live view. Each runs its command as a preview first, and changes the cluster only after a confirmation. */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { runTool } from '../../support/run-tool.ts';
import { ASKED, CLEAR, DOWN, END, ENTER, ESC, LiveView, pasted } from './support/live-view.ts';
import { type Shop, startShop } from './support/shop.ts';

const YES = `yes${ENTER}`;
const DONE = /^Done\.$/m;
let shop: Shop;

beforeAll(async () => {
  shop = await startShop({ schemaRegistry: true });
});

afterAll(() => shop[Symbol.asyncDispose]());

it("skips the record at a group's offset, and resets the group", async () => {
  await using view = new LiveView(shop.env);
  const before = await shop.state();
  await view.do(/BROKER/, 'g', ENTER, ENTER, /billing has not committed.*王小明/s);
  expect(await view.do('x', ASKED)).toMatch(/Skip offset 2 of payments-0.*payments +0 +2 +3 +\+1/s);
  await view.do(ENTER, /王小明.*nothing was changed/s);
  expect(await shop.state()).toEqual(before);
  await view.do('x', ASKED, YES, DONE, ENTER, /payments-0 +3 +4 +1/);
  await view.do('R', 'earliest', ENTER, ASKED, YES, DONE, ESC, /payments-0 +0 +4 +4/);
});

it('skips nothing if the group has moved since the record was shown', async () => {
  await shop.kts('consumer-groups --reset-offsets moving -t payments:0 --to-offset 1 --execute');
  await using view = new LiveView(shop.env, 'moving');
  await view.do(/payments-0/, ENTER, /"id": 2/, 'x', ASKED);
  await shop.kts('consumer-groups --reset-offsets moving -t payments:0 --to-offset 4 --execute');
  await view.do(YES, /^Not done/m, ESC, ESC, /payments-0 +4 +4 +0/);
});

it('ends the wait for running consumers with Esc, and then changes nothing', async () => {
  await using client = connect({ bootstrapServers: shop.broker.bootstrapServers });
  const consumer = client.consumer({ groupId: 'running', offsetReset: 'earliest' });
  consumer.subscribe(['payments']);
  while ((await consumer.poll(100)).length === 0);
  await using view = new LiveView(shop.env, 'running');
  await view.do(/Stable.*payments-0/s, 'R', 'earliest', ENTER, /must stop first/, ASKED, YES, /waiting for/);
  await view.do(ESC, /Not done.*no offset was changed/s);
});

it('finds an Avro record, and resends it corrected with its schema, key and headers', async () => {
  const fields = [
    { name: 'email', type: 'string' },
    { name: 'total', type: 'long' },
  ];
  const schema = shop.file('order.avsc', JSON.stringify({ type: 'record', name: 'Order', fields }));
  await shop.kts('topics --create orders --partitions 3');
  await shop.kts(
    `console-producer orders --key zoe -H via=app --value-schema ${schema}`,
    '{"email":"zoe@exmaple.com","total":9007199254740993}\n',
  );
  await shop.kts('generate orders -n 500 --value-schema latest');
  await using view = new LiveView(shop.withEditor('text'), 'orders');
  await view.do(/^200 of about 501 records/m, '/9007199254740993', ENTER, /Searched all/, ENTER, /AVRO, Order/);
  await view.do('e', /again, unchanged\?/, ASKED, 'y', ENTER, /type orders to confirm/, CLEAR);
  shop.withEditor("text.replace('exmaple', 'example').replace('total', 'sum')");
  await view.do('edit', ENTER, /Not done/);
  shop.withEditor("text.replace('sum', 'total')");
  expect(await view.do('e', ASKED)).toContain('"email": "zoe@example.com"');
  await view.do('y', DONE);
  expect(await shop.kts('tail orders --key zoe -n 1 --format %k|%h|%s')).toBe(
    'zoe|via=app|{"email":"zoe@example.com","total":9007199254740993}',
  );
});

it('produces a record, and sends nothing that is empty', async () => {
  await shop.kts('topics --create notes');
  await using view = new LiveView(shop.withEditor('text'), 'notes');
  await view.do(/no records/, 'n', /the value is empty, so nothing was sent/);
  shop.withEditor("text.replace('key: ', 'key: -k').replace(/\\n$/, 'two\\nlines\\n')");
  await view.do('n', ASKED, pasted('y'), 'any', /confirm: yany/, CLEAR, 'y', DONE);
  expect(await shop.kts('tail notes --format %k|%s')).toBe('-k|two\nlines');
});

it('changes a config, adds partitions, and purges and deletes a topic', async () => {
  await shop.kts('topics --create scratch --partitions 1');
  await shop.kts('console-producer scratch', 'a\n');
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 't', '/scratch', ENTER, 'C', /cleanup/, '/segment.ms', ENTER);
  await view.do(ENTER, '3d', ENTER, /from 7d to 3d/, 'scratch', ENTER, DONE, ENTER, /segment.ms +3d/);
  await view.do('x', ASKED, 'scratch', ENTER, DONE, ENTER, /segment.ms +7d/, ESC, ESC);
  await view.do('+', '4', ENTER, ASKED, 'scratch', ENTER, DONE, ENTER, /> scratch .* 4$/m);
  await view.do('E', ASKED, 'scratch', ENTER, DONE, ENTER);
  expect(await shop.kts('tail scratch')).toBe('');
  await view.do('D', ASKED, 'scratch', ENTER, DONE, ENTER, /nothing matches/);
  expect(await shop.kts('topics --list')).not.toContain('scratch');
});

it('replays dead letters', async () => {
  await using view = new LiveView(shop.env, 'payments-dlt');
  await view.do(/^1 record/m, 'L', /r replay these/, 'r', ENTER, ASKED);
  expect(await shop.kts('tail payments')).not.toContain('{"id":0}');
  await view.do(YES, DONE);
  expect(await shop.kts('tail payments')).toContain('{"id":0}');
});

const binary = (text: string) => ({ base64: Buffer.from(text, 'latin1').toString('base64') });
const EDITS = {
  key: "text.replace(/^key: .*/m, 'key: new')",
  value: "text.replace(/\\n\\n.*/s, '\\n\\nnew\\n')",
  headers: "text.replace('header: ', 'header: a=b')",
};

it.each([
  ['key', 'k', '{ "a": 1.0 }'],
  ['key', binary('\xff'), binary('\xff\xfe\x00\r\n')],
  ['value', binary('\x00\x00\x00\xc8<><>><'), 'old'],
  ['value', ' two\nlines\t', binary('\x80')],
  ['value', '', 'old'],
  ['headers', '\u0000\u0000\u0000\u0005', '\u0000\u0000\u0000\n'],
  ['headers', binary('\xef\xbb\xbf\xff'), ''],
  ['headers', null, binary('\xff\xfea\x00\n')],
  ['headers', null, '\ufeffends with a carriage return\r'],
  ['headers', 'k', ' \n'],
  ['headers', null, ''],
] as const)('edits the %s, and keeps the other bytes of the key %j and the value %j', async (part, key, value) => {
  const topic = `bytes-${randomUUID()}`;
  await shop.kts(`import --format records ${shop.file('bytes.jsonl', JSON.stringify({ topic, key, value }))}`);
  await using view = new LiveView(shop.withEditor(EDITS[part]), topic);
  await view.do(/^1 record/m, ENTER, /edit and resend/, 'e', ASKED, 'y', DONE);
  const edited = { [part]: part === 'headers' ? [{ key: 'a', value: 'b' }] : 'new' };
  const records = (await shop.kts(`tail ${topic} -o json`)).trim().split('\n');
  expect(records).toHaveLength(2);
  expect(JSON.parse(records[1] as string)).toMatchObject({ key, value, headers: [], ...edited });
});

it('does not encode a key again that was not edited, which would drop the fields that its schema lacks', async () => {
  const schema = shop.file('id.proto', 'syntax = "proto3"; message Id { int32 id = 1; }');
  await shop.kts('topics --create keyed --partitions 1');
  await shop.kts(`console-producer keyed --key {"id":1} --key-schema ${schema} --value first`);
  const lastRecord = async () => {
    const { stdout } = await runTool(['tail', 'keyed', '-n', '1', '-o', 'json', '-b', shop.broker.bootstrapServers]);
    return JSON.parse(stdout);
  };
  // Field 2 has the value 7.
  const key = `${(await lastRecord()).key}\u0010\u0007`;
  const file = shop.file('keyed.jsonl', JSON.stringify({ topic: 'keyed', key, value: { id: 5 } }));
  await shop.kts(`import ${file} --topic keyed --append --value-schema ${schema}`);
  await using view = new LiveView(shop.withEditor("text.replace(': 5', ': 6')"), 'keyed');
  await view.do(/^2 records/m, ENTER, /edit and resend/, 'e', /key +\{"id":1\}.*base64 -d \| kts/s, ASKED, 'y', DONE);
  expect(await lastRecord()).toMatchObject({ offset: 2, key });
  expect(await shop.kts('tail keyed -n 1 --format %s')).toBe('{"id":6}');
});

it('resends the headers that were not edited, whatever their names and bytes', async () => {
  const headers = [
    { key: 'source', value: 'a=b: c' },
    { key: 'sequence', value: { base64: 'AAAAAAAAAcg=' } },
    { key: 'a:b c=', value: ' two\nlines ' },
    { key: 'none', value: null },
    { key: 'source', value: '' },
  ];
  await shop.kts('topics --create headed');
  await shop.kts(`import ${shop.file('headed.jsonl', JSON.stringify({ topic: 'headed', value: 'old', headers }))}`);
  await using view = new LiveView(shop.withEditor("text.replace(/^old$/m, 'new')"), 'headed');
  await view.do(/^1 record/m, ENTER, /edit and resend/, 'e', ASKED, 'y', DONE);
  expect(JSON.parse(await shop.kts('tail headed -n 1 -o json'))).toMatchObject({ value: 'new', headers });
});

it('takes only the name of a topic as the confirmation to delete it', async () => {
  await shop.kts('topics --create invoices');
  await using view = new LiveView(shop.env, 'invoices');
  // The keys before the question are dropped.
  expect(await view.do(/no records/, `Dinvoices${ENTER}`, ASKED)).toContain('to confirm: _');
  await view.do('y', ENTER, /type invoices to confirm/, 'es', ENTER, /type invoices to confirm/, CLEAR);
  // A pasted line break is not Enter.
  await view.do(pasted('invoices\r'), /confirm: invoices/, DOWN);
  expect(await shop.kts('topics --list')).toContain('invoices');
  await view.do(ENTER, DONE);
  expect(await shop.kts('topics --list')).not.toContain('invoices');
});

it('drops every key until the question is on the screen', async () => {
  await using view = new LiveView(shop.env, 'payments');
  await view.do(/records, newest/, 'D');
  while (!ASKED.test(view.screen.text)) await view.do('z');
  expect(await view.do('!')).toContain('to confirm: !_');
});

it('does not take yes as the confirmation of a lower retention, on a topic or a broker', async () => {
  await shop.kts('topics --create kept');
  await using view = new LiveView(shop.env, 'kept');
  await view.do(/no records/, 'C', /cleanup/, '/retention.bytes', ENTER, END, ENTER, '1GiB', ENTER, ASKED);
  await view.do(YES, /type kept to confirm/, CLEAR, 'kept', ENTER, DONE, ENTER);
  expect(await shop.kts('configs --describe --topic kept')).toMatch(/[ ]retention.bytes=1073741824/);
  await view.do('b', 'C', /restore default/, '/log.retention.bytes', ENTER, ENTER, '1GiB', ENTER, ASKED);
  await view.do(YES, /type broker \d+ to confirm/, ESC);
});

it('asks again only if the command has a warning that the preview did not have', async () => {
  await shop.kts('topics --create warned surprising --partitions 1');
  for (const topic of ['warned', 'surprising']) await shop.kts(`console-producer ${topic}`, 'a\n');
  const addReader = (topic: string) =>
    shop.kts(`consumer-groups --reset-offsets late -t ${topic} --to-earliest --execute`);
  await addReader('warned');
  await using view = new LiveView(shop.env, 'warned');
  await view.do(/^1 record/m, 'D', /kts: .*late/, ASKED, 'warned', ENTER, DONE, ENTER);
  await view.do(':surprising', ENTER, /> surprising.*\n1 record/, 'D', ASKED);
  await addReader('surprising');
  await view.do('surprising', ENTER, /kts: .*late.*name to confirm: _/s, ESC, /nothing was changed/);
  await shop.kts('consumer-groups --delete late');
  expect(await shop.kts('topics --list')).toContain('surprising');
});

it('gives pasted text to a prompt, and never takes it as keys', async () => {
  await using view = new LiveView(shop.env, 'payments');
  expect(await view.do(/records, newest/, pasted('ORDER-77 q\r'), /needs a prompt/)).toMatch(/records, newest/);
  await view.do('t', '/', ...pasted('payments-dlt\n').split(/(?=ments|~$)/), ENTER, /> payments-dlt/);
});

it('shows the whole name of the selected topic', async () => {
  const names = ['completed', 'requested'].map((end) => `com.example.payments.settlement.${end}`);
  await shop.kts(`topics --create ${names.join(' ')}`);
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 't', '/settlement', ENTER, /completed/);
  expect(await view.do(DOWN, /requested/)).not.toContain('completed');
});

it('changes the cluster that it shows, even if another profile has become active', async () => {
  await using other = await startShop();
  await shop.kts(`profile set other -b ${other.broker.bootstrapServers}`);
  for (const { kts } of [shop, other]) await kts('topics --create twin');
  await using view = new LiveView({ XDG_CONFIG_HOME: shop.env.XDG_CONFIG_HOME }, 'twin');
  await view.do(/^admin .*no records/s);
  await shop.kts('profile use other');
  await view.do('D', ASKED, 'twin', ENTER, DONE);
  await shop.kts('profile use admin');
  expect(await shop.kts('topics --list')).not.toContain('twin');
  expect(await other.kts('topics --list')).toContain('twin');
});

it('offers no change with a read-only profile', async () => {
  await using view = new LiveView(shop.env, '--profile', 'viewer');
  expect(await view.do(/BROKER/, 't', '?')).not.toMatch(/delete|purge|new record|add partitions/);
  expect(await view.do(ESC, 'D')).toMatch(/^viewer .* read-only {2}topics +\d/);
});
