/** Plays the lab with the keyboard at 1280 by 720. KTS_LAB_SCREENSHOTS names a directory for a picture of each step. */
import process from 'node:process';
import kafkajs from 'kafkajs';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { LESSONS } from '../../../../src/addons/lab/lessons/catalog.ts';
import { BROWSER_ZONE, expectAccessible, exportTable } from '../support.ts';
import { expectViewToBeTrue } from './evidence.ts';
import { idle, type OpenLab, openLab, playStep, press, startLesson } from './support.ts';

const SCREENSHOTS = process.env['KTS_LAB_SCREENSHOTS'];

let lab: OpenLab;
let page: Page;

const click = (name: string) => press(page.getByRole('button', { name, exact: true }).first());
const see = (text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor();

async function submit(title: string, fields: Record<string, string> = {}): Promise<void> {
  await click(`${title}…`);
  for (const [label, value] of Object.entries(fields)) await page.locator('dialog').getByLabel(label).fill(value);
  await press(page.locator('dialog [type=submit]'));
}

async function expectToFit(name: string): Promise<void> {
  if (SCREENSHOTS) await page.screenshot({ path: `${SCREENSHOTS}/${name}.png` });
  const overflowing = `[...document.querySelectorAll('html, .lesson, .lanes, .view .scroll')]
    .filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.className)`;
  expect(await page.evaluate(overflowing), name).toEqual([]);
}

beforeAll(async () => {
  lab = await openLab();
  page = lab.page;
});
afterEach(() => expect(lab.errors).toEqual([]));
afterAll(() => lab[Symbol.asyncDispose]());

it('shows an outside client and its records as text', async () => {
  const markup = '<img/src=x>**b**';
  const brokers = (await page.locator('aside [role=status] code').innerText()).split(',');
  expect(brokers).toHaveLength(3);
  const producer = new kafkajs.Kafka({ brokers, clientId: markup, logLevel: kafkajs.logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ key: markup, value: markup, partition: 0 }] });
  await page.getByRole('table', { name: 'Connected clients' }).getByText(markup).waitFor();
  await expectViewToBeTrue(page);
  await producer.disconnect();
  await press(page.locator('[data-kind=append] button').first());
  await see(/^Produce v\d+/);
  await expectToFit('requests');
  expect(await page.locator('img').count()).toBe(0);
  await page.keyboard.press('Escape');
});

it('plays freely in four accessible views, and shows each command', async () => {
  await press(page.getByRole('button', { name: /^Send A/ }));
  expect(await page.locator('footer code').innerText()).toContain('console-producer');
  await submit('Compose', { Values: 'B, C', Partition: '0' });
  await submit('Add consumer');
  await click('Poll');
  await click('Commit');
  await see('Committed offset 4');
  await click('Kill Broker 1');
  expect(await page.locator(':focus').innerText()).toBe('Start');
  await click('Start Broker 1');
  for (const view of ['Files', 'Groups', 'Quorum', 'Replicas']) {
    await click(view);
    await page.getByRole('button', { name: view, pressed: true }).waitFor();
    await click('Theme');
    await expectToFit(view);
    await expectViewToBeTrue(page);
    await expectAccessible(page);
  }
});

it('exports its tables, with a formula as text', async () => {
  await submit('Compose', { Values: '=1+1', Partition: '0' });
  await press(page.locator('.ruler button').last());
  const record = await exportTable(page.locator('dialog'));
  expect(record.name).toBe('records.csv');
  expect(record.lines[1]).toContain(",'=1+1,");
  await page.keyboard.press('Escape');
  const { lines } = await exportTable(page.locator('.card:has(table[aria-label=Partitions])'));
  expect(lines[1]).toMatch(/^0,.* B C =1\+1,Broker \d,5$/);
});

it('keeps a dialog open to show why its action failed, and drops the error after the next action', async () => {
  await submit('New topic', { Name: 'not a name' });
  expect(await page.locator('dialog [role=alert]').innerText()).toContain('not a name');
  await page.keyboard.press('Escape');
  expect(await page.locator('footer .tag').innerText()).toBe('failed');
  await fetch(new URL('/api/action', lab.url), { method: 'POST', body: '{"type":"expireFollowers"}' });
  await page.locator('footer .note').waitFor({ state: 'detached' });
});

it('shows a window of many partitions and records, and keeps it over a reload', async () => {
  await submit('New topic', { Name: 'wide', 'Total partitions': '100', 'Replication factor': '1' });
  await see('1–6 of 100');
  await page.getByLabel('Partition', { exact: true }).selectOption('99');
  await see('97–100 of 100');
  const { name, lines } = await exportTable(page.locator('.card:has(table[aria-label=Partitions])'));
  expect([name, lines.length]).toEqual(['partitions.incomplete.csv', 5]);
  await submit('New topic', { Name: 'long', 'Total partitions': '1' });
  await page.getByText('97–100 of 100').waitFor({ state: 'detached' });
  await submit('Send many', { Records: '1000000' });
  await see('High watermark (HW) 1000000');
  await page.getByPlaceholder('Go to offset').fill('500000');
  await page.keyboard.press('Enter');
  await page.reload();
  await see('High watermark (HW) 1000000 →');
  expect(await page.locator('.ruler button').first().innerText()).toBe('500000');
  expect(await page.locator('*').count()).toBeLessThan(2000);
  await expectToFit('million');
});

it.each(LESSONS.map(({ id, steps }, index) => ({ id, steps, index })))(
  'shows the true state in each step of $id',
  async ({ id, steps, index }) => {
    await startLesson(page, index);
    for (let step = 1; step <= steps.length; step++) {
      await playStep(page);
      await expectToFit(`${id}-${step}`);
      expect(await page.locator('.note').allInnerTexts()).toEqual([]);
      expect(await page.locator('.outcome').count()).toBe(step);
      expect(await page.evaluate('scrollY')).toBe(0);
      await expectViewToBeTrue(page);
    }
    expect(await page.locator('.conclusion').isVisible()).toBe(true);
    if (id === 'retention') expect(await page.locator('.brackets > *').last().innerText()).toBe('active');
  },
);

it('recovers when a second tab, in Chinese, acts out of order', async () => {
  await startLesson(page, 4);
  await playStep(page);
  await using other = (await page.context().browser()?.newPage({ locale: 'zh-CN', timezoneId: BROWSER_ZONE })) as Page;
  await other.goto(lab.url);
  await other.getByText('第 5 课，共 13 课').waitFor();
  await press(other.getByRole('button', { name: '杀掉 Broker 1' }));
  await page.locator('aside .note').waitFor();
  await idle(page);
  await playStep(page);
  await other.locator('.outcome').nth(1).waitFor();
  await see('acknowledged, on 1 replica');
  if (SCREENSHOTS) await other.screenshot({ path: `${SCREENSHOTS}/chinese.png` });
  await expectViewToBeTrue(page);
  await expectAccessible(page);
});

it('closes the lesson menu with Escape', async () => {
  await press(page.locator('aside summary'));
  await page.locator('.lesson-list button').first().press('Escape');
  expect(await page.locator('.lesson-list').isVisible()).toBe(false);
});

it('says when it is no longer live, and recovers', async () => {
  await page.context().setOffline(true);
  await see('This page is no longer live.');
  await page.context().setOffline(false);
  await page.locator('footer .note').waitFor({ state: 'detached' });
});

it('shows its errors in Chinese, at their fields', async () => {
  await using chinese = await openLab({ locale: 'zh-CN' });
  const dialog = chinese.page.locator('dialog');
  const expectError = async (name: string, value: string, message: string) => {
    const control = dialog.locator(`[name=${name}]`);
    await control.fill(value);
    await press(dialog.locator('[type=submit]'));
    await control.locator('..').getByText(message).waitFor();
  };
  await press(chinese.page.locator('.tools button').first());
  await expectError('topic', 'orders', '已存在');
  await expectError('partitions', '101', '不能大于 100。');
  if (SCREENSHOTS) await chinese.page.screenshot({ path: `${SCREENSHOTS}/error-zh.png` });
  await chinese.page.keyboard.press('Escape');
  await press(chinese.page.getByRole('button', { name: '压实', exact: true }));
  await chinese.page.getByText('此操作要求主题“orders”设置 cleanup.policy=compact。').waitFor();
  await startLesson(chinese.page, 4);
  while (!(await chinese.page.locator('.ask fieldset').isVisible())) await playStep(chinese.page);
  await press(chinese.page.locator('.ask [type=submit]'));
  await chinese.page.locator('.ask fieldset').getByRole('alert').getByText('请选择一项。').waitFor();
  if (SCREENSHOTS) await chinese.page.screenshot({ path: `${SCREENSHOTS}/unanswered-zh.png` });
});
