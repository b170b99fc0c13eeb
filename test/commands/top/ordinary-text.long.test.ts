/** Text that was meant for a search or another window changes nothing, in whichever view it is typed or pasted. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fc } from '../../support/fast-check.ts';
import { ASKED, ENTER, LiveView, pasted } from './support/live-view.ts';
import { type Shop, startShop } from './support/shop.ts';

const RECORDS = [':topic payments\r', /records, newest/];
const GROUP = [':billing\r', /payments-0/];
/** The keys that lead from the overview to each view. */
const VIEWS: Readonly<Record<string, readonly (string | RegExp)[]>> = {
  overview: [],
  help: ['?'],
  topics: ['t'],
  'marked topics': ['t', ' ', 'j', ' ', /2 marked/],
  records: RECORDS,
  record: [...RECORDS, ENTER, /edit and resend/],
  partitions: [...RECORDS, 'P'],
  'records of a partition': [...RECORDS, 'P', ENTER, /records, newest/],
  'topic configs': [...RECORDS, 'C', /cleanup/],
  'groups of a topic': [...RECORDS, 'G'],
  writers: [...RECORDS, 'W', /console-producer/],
  'dead letters': [':topic payments-dlt\r', /record/, 'L', /replay these/],
  groups: ['g'],
  'marked groups': ['g', ' ', /1 marked/],
  group: GROUP,
  members: [...GROUP, 'm'],
  'stuck record': [...GROUP, ENTER, /skip it/],
  brokers: ['b'],
  disks: ['b', ENTER],
  'broker configs': ['b', 'C', /restore default/],
  clients: ['c', /CLIENT ID/],
  'client ids': ['c', /client ids/, ENTER, /THROTTLED/],
  history: ['h', /u undo/],
  'values of a change': ['h', /u undo/, ENTER, /BEFORE/],
  'open undo': ['h', /u undo/, 'u', ASKED],
  'open question': [...RECORDS, 'D', ASKED],
};

/** Each of these is a confirmation somewhere, so ordinary text does not have it on a line of its own. */
const CONFIRMATIONS = ['yes', 'payments', 'payments-dlt', 'billing', '2'];
/** Most words start or end with a key that opens a change. None has a `q`, which would only end the view. */
const WORDS = [
  ...['Delivery', 'Entry', 'Ready', 'every', 'retry', 'next', 'proxy', 'x-ray', 'order', 'ID', 'fix', 'eyes', 'undo'],
  ...['y', 'yesterday', 'earliest', '+1', '7d', 'ORDER-77', 'ada@example.com', '王小明', ...CONFIRMATIONS],
];

const word = fc
  .tuple(fc.constantFrom(...WORDS), fc.nat(3))
  .map(([text, style]) => (style === 0 ? text.toUpperCase() : text));
const line = fc.record({
  text: fc
    .array(word, { minLength: 1, maxLength: 3 })
    .map((words) => words.join(' '))
    .filter((text) => !CONFIRMATIONS.includes(text)),
  end: fc.constantFrom(ENTER, ' '),
  how: fc.constantFrom('typed', 'typed', 'typed at once', 'pasted', 'pasted twice'),
});

type Lines = readonly (typeof line extends fc.Arbitrary<infer Line> ? Line : never)[];

const typed = (...texts: string[]): [Lines] => [texts.map((text) => ({ text, end: ENTER, how: 'typed' }))];
const EXAMPLES: [Lines][] = [
  typed('Delivery'),
  typed('ID payments'),
  typed('fix yes'),
  typed('eyes'),
  typed('menu', 'yes'),
  [[{ text: 'ORDER-77 payment', end: ENTER, how: 'pasted twice' }]],
];

let shop: Shop;

beforeAll(async () => {
  shop = await startShop();
  await shop.kts('configs --alter --topic payments --add-config cleanup.policy=delete');
});

afterAll(() => shop[Symbol.asyncDispose]());

/** Returns what the terminal delivers, one read at a time. */
function readsOf({ text, end, how }: Lines[number]): string[] {
  if (how === 'typed') return [...text, end];
  if (how === 'typed at once') return [text + end];
  return how === 'pasted' ? [pasted(text), end] : [pasted(text + end), pasted(text + end)];
}

async function enter(lines: Lines, steps: readonly (string | RegExp)[]): Promise<void> {
  // The editor returns at once without a change, as one does that opens a window.
  await using view = new LiveView({ ...shop.env, EDITOR: 'true' }, '--interval', '60');
  const { screen, size } = view;
  await view.do(/BROKER/, ...steps);
  for (const read of lines.flatMap(readsOf)) {
    await view.do(read);
    // The worst case is a person who types more slowly than the editor and the preview appear.
    view.resize(size.columns, size.rows);
    await screen.until(() => screen.lines.length > 0 && !/Preparing the preview|Running…/.test(screen.text));
  }
}

async function expectNoChange(lines: Lines): Promise<void> {
  const before = await shop.state();
  await Promise.all(Object.values(VIEWS).map((steps) => enter(lines, steps)));
  expect(await shop.state()).toEqual(before);
}

it.each(EXAMPLES)('changes nothing in any view for %j', expectNoChange);

it('changes nothing if ordinary text is typed or pasted into any view', { timeout: 300_000 }, async () => {
  const property = fc.asyncProperty(
    fc.array(line, { minLength: 1, maxLength: 3 }) as fc.Arbitrary<Lines>,
    expectNoChange,
  );
  // A failure has changed the cluster, so it cannot be shrunk.
  await fc.assert(property, { numRuns: 6, endOnFailure: true });
});
