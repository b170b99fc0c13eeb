/** Moving through the live view, and reading records in it. */
import { chmodSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';
import { CLEAR, DOWN, END, ENTER, ESC, LiveView } from './support/live-view.ts';
import { POISON, type Shop, startShop } from './support/shop.ts';

let shop: Shop;

beforeAll(async () => {
  shop = await startShop();
  await shop.kts('topics --create numbers --partitions 1');
  await shop.kts('generate numbers -n 1000 --value {"n":{{seq}}}');
});

afterAll(() => shop[Symbol.asyncDispose]());

describe('moving', () => {
  it('starts with the cluster, its groups, topics and brokers, and restores the screen', async () => {
    const view = new LiveView(shop.env);
    const text = await view.do(/BROKER/);
    expect(text).toContain(shop.broker.bootstrapServers);
    expect(text).toMatch(/1 broker, 3 topics \(by messages\), 1 group.*> billing +2 .*payments-dlt/s);
    expect(text).not.toContain('No problem found');
    await view.do('q');
    expect(await view.exited).toBe(0);
    expect(view.screen.isAlternate).toBe(false);
  });

  it('filters a list, and returns to the same row', async () => {
    await using view = new LiveView(shop.env);
    expect(await view.do(/BROKER/, 't', '/pay')).not.toContain('numbers');
    await view.do(ENTER, DOWN, ENTER, /topics > payments-dlt.*\{"id":0\}/s);
    expect(await view.do(ESC)).toMatch(/\/pay.*\n> payments-dlt /s);
    expect(await view.do(ESC)).toContain('numbers');
  });

  it('jumps to a topic, a group and a profile', async () => {
    await using view = new LiveView(shop.env, 'billing');
    await view.do(/groups > billing.*payments-0 +2 +4 +2/s);
    await view.do(':numb', ENTER, /topics > numbers.*\{"n":1000\}/s);
    await view.do(':nothing', ENTER, /there is no topic or group 'nothing'/, ESC);
    await view.do(':viewer', ENTER, /^viewer .* read-only.*BROKER/s);
  });

  it('exits with an error for an unknown name', async () => {
    const terminal = { columns: 80, rows: 24 };
    const run = await runTool(['top', 'paym'], { env: shop.env, terminal });
    expect(run).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('did you mean payments?') });
  });

  it("shows a topic's partitions, configs, groups and writers, and a broker's disks", async () => {
    await using view = new LiveView(shop.env, 'payments');
    await view.do(/^4 records/m, 'P', /> +0 +0 +4 .* ok/, ESC, 'C', /cleanup.policy +delete/, ESC);
    await view.do('G', /> billing/, ESC, 'W', /console-producer/, 'c', /CLIENT ID/);
    expect(await view.do('b', /controller/, ENTER)).toMatch(/leads 5 partitions.*DIRECTORY/s);
  });

  it('copies the command of a page, and a record', async () => {
    await using view = new LiveView(shop.env, 'payments');
    await view.do(/^4 records/m, '/value.id = 2', ENTER, /Searched all/, 'Y', /asked the terminal to copy the command/);
    expect(view.screen.clipboard).toBe("kts tail --topic payments --where 'value.id = 2'");
    await view.do(ESC, /^4 records/m, DOWN, ENTER, /source=web/, 'y');
    expect(view.screen.clipboard).toBe(POISON);
    expect(view.screen.text).toContain('王小明 🎉\\x1b]0;title');
    expect(view.screen.unexpected).toEqual([]);
  });

  it.runIf(process.platform === 'linux')(
    "says that it has copied only if the system's program has succeeded",
    async () => {
      const copied = shop.file('copied', '');
      chmodSync(shop.file('xclip', `#!/bin/sh\n/bin/cat > '${copied}'\n`), 0o755);
      await using view = new LiveView({ ...shop.env, SSH_TTY: '', DISPLAY: 'none', PATH: dirname(copied) });
      await view.do(/BROKER/, 'Y', /^copied the command/m);
      expect(readFileSync(copied, 'utf8')).toBe('kts cluster doctor');
    },
  );
});

describe('records', () => {
  it('counts the records that a search cannot order', async () => {
    await using view = new LiveView(shop.env, 'numbers');
    const text = await view.do(/200 of about/, '/value > 5', ENTER, /Searched all/);
    expect(text).toContain('1,000 records skipped, because the filter cannot order a value');
  });

  it('reads older pages while the user scrolls, and starts at an offset', async () => {
    await using view = new LiveView(shop.env, 'numbers');
    await view.do(/200 of about 1,000 records/, END, /400 of about/);
    expect(await view.do(END)).toMatch(/> .* 0:600 .*\{"n":601\}/);
    expect(await view.do('@990', ENTER, /^10 records, oldest first/m)).toMatch(/> .* 0:990 /);
  });

  it('searches for text, and rejects an invalid condition instead of searching for it', async () => {
    await using view = new LiveView(shop.env, 'numbers');
    await view.do(/200 of/, '/:777}', ENTER, /Searched all 1,000 offsets: 1 record/);
    expect(await view.do('/', CLEAR, 'n = 5', ENTER, /unknown field 'n'/)).toContain('{"n":777}');
  });

  it('keeps the rows while following is paused, and then shows the newest without a hole', async () => {
    await shop.kts('topics --create live --partitions 1');
    await using view = new LiveView(shop.env, 'live');
    await view.do(/no records/, 'f');
    await shop.kts('console-producer live', 'first\nsecond\n');
    await view.do(/second.*first/s, DOWN);
    await shop.kts('console-producer live', 'third\nfourth\n');
    expect(await view.do(/Paused, about 2 records behind/)).not.toContain('third');
    expect(await view.do(ENTER, /offset 0/, ESC, /Paused/)).toMatch(/> .*first/);
    await view.do('p', /Following.*fourth.*third.*second.*first/s);
  });

  it('follows a topic that is emptied, deleted and created again', async () => {
    await shop.kts('topics --create changing --partitions 1');
    await shop.kts('console-producer changing', 'before\n');
    await using view = new LiveView(shop.env, 'changing');
    await view.do(/before/);
    await shop.kts('topics --purge changing --force');
    await view.do(/no records/);
    await shop.kts('topics --delete changing');
    await view.do(/OLD, as of .*topic 'changing' does not exist/);
    await shop.kts('topics --create changing --partitions 1');
    await view.do(/^[^\n]*\n0 records/, 'f');
    await shop.kts('console-producer changing', 'after\n');
    expect(await view.do(/after/)).not.toContain('OLD');
  });
});
