/** A change applies to exactly the marked rows, which its preview lists. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ASKED, CLEAR, DOWN, ENTER, ESC, LiveView } from './support/live-view.ts';
import { type Shop, startShop } from './support/shop.ts';

const DONE = /^Done\.$/m;
let shop: Shop;

beforeAll(async () => {
  shop = await startShop();
});

afterAll(() => shop[Symbol.asyncDispose]());

/** Marks the first row that the filter shows. */
const marking = (filter: string) => ['/', CLEAR, filter, ENTER, ' '];

it('purges and deletes the marked topics after their count, and none with a similar name', async () => {
  const topics = ['-log', 'log-a', 'log.a', 'log.a.old'];
  for (const topic of topics) {
    await shop.kts(`topics --create --topic=${topic}`);
    await shop.kts(`console-producer --topic=${topic}`, 'a\n');
  }
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 't', 's', 's', 's', /by name/, ...marking('-log'), ...marking('log.a'), DOWN);
  expect(view.screen.text).toMatch(/2 marked rows, including 1 that the filter hides.*\n ✓log.a .*\n> log.a.old /s);
  expect(await view.do('E', /number of topics to confirm/)).toMatch(/2 marked:\n {2}-log\n {2}log\.a\n\n/);
  await view.do('yes', ENTER, /type 2 to confirm/, CLEAR, '2', ENTER, DONE, ENTER);
  expect(await Promise.all(topics.map((topic) => shop.kts(`tail --topic=${topic} --format %s`)))).toEqual([
    '',
    'a',
    '',
    'a',
  ]);
  await view.do('D', /Delete these 2 topics/, ASKED, '2', ENTER, DONE, ENTER, /sorted by name/);
  expect((await shop.kts('topics --list')).match(/.*log.*/g)).toEqual(['log-a', 'log.a.old']);
});

it('asks for the name of a single marked topic, wherever the cursor is', async () => {
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 't', ...marking('payments-dlt'), '/', CLEAR, 'log', ENTER);
  expect(view.screen.text).not.toContain('new record');
  await view.do('D', /Delete the topic payments-dlt/, /topic's name to confirm/, ESC);
});

it('clears the filter with Esc, and then the marks', async () => {
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 't', ...marking('payments-dlt'));
  expect(await view.do(ESC)).toMatch(/1 marked row\n.*✓payments-dlt/s);
  expect(await view.do(' ', ' ', ESC)).toMatch(/^[^✓]*topics, sorted by[^✓]*$/);
});

it('resets and deletes the marked groups', async () => {
  for (const group of ['old-1', 'old-2', 'old-3'])
    await shop.kts(`consumer-groups --reset-offsets ${group} -t payments:0 --to-latest --execute`);
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 'g', ...marking('old-1'), ...marking('old-3'));
  await view.do('R', 'earliest', ENTER, /Reset these 2 groups\?.*2 marked:/s, ASKED, 'yes', ENTER, DONE, ENTER);
  await view.do(ESC, /✓old-1 +4 .*✓old-3 +4 .* old-2 +0 /s);
  await view.do('D', /number of groups to confirm/, '2', ENTER, DONE);
  expect((await shop.kts('consumer-groups --list')).match(/old.*/g)).toEqual(['old-2']);
});

it('deletes only the selected group, even if its id looks like a pattern', async () => {
  for (const group of ['job-*', 'job-1'])
    await shop.kts(`consumer-groups --reset-offsets --group ${group} -t payments:0 --to-latest --execute`);
  await using view = new LiveView(shop.env);
  await view.do(/BROKER/, 'g', '/job-*', ENTER, 'D', /group's name to confirm/, 'job-*', ENTER, DONE);
  expect((await shop.kts('consumer-groups --list')).match(/job.*/g)).toEqual(['job-1']);
});
