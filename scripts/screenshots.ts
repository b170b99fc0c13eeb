/** Regenerates docs/images from a live cluster. `npm run screenshots -- messages alerts` redoes only those. */
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { startSite } from '../test/addons/dashboard/server/access/support.ts';
import { navigate, openDashboard } from '../test/e2e/browser/support.ts';
import { startShop } from './screenshots/shop.ts';

const VIEWPORT = { width: 1400, height: 940 };
const CLUSTER = '/clusters/production';
const MINUTE_MS = 60_000;
/** How long the dashboard samples the traffic before a picture with charts is taken. */
const CHART_MS = 2 * MINUTE_MS;

interface Picture {
  /** Cuts the page off below this height. */
  readonly height?: number;
  /** Brings the page into the state to show. If that opens a dialog, the picture has only the dialog. */
  prepare(): Promise<void>;
}

/** In the order in which they are taken: pictures that add lagging groups come last. */
const PICTURES: Record<string, Picture> = {
  dashboard: { height: 852, prepare: () => openWithCharts(CLUSTER, 'page-views') },
  group: { height: 720, prepare: () => openWithCharts(`${CLUSTER}/groups/billing`, 'orders-0') },
  topics: { height: 410, prepare: () => openWithCharts(`${CLUSTER}/topics`, 'orders-dlt') },
  messages: {
    height: 720,
    async prepare() {
      await open(`${CLUSTER}/topics/orders`);
      await page.getByLabel('Filter', { exact: true }).fill('value.status = "shipped"');
      await press('Search');
      await see(/\d+ matches/);
      await page.locator('tbody a').first().click();
      await see('"currency": "EUR"');
    },
  },
  replay: {
    async prepare() {
      await open(`${CLUSTER}/topics/orders-dlt`);
      await press('Replay all…');
      await see('Sends 12 messages to orders.');
    },
  },
  roles: {
    height: 410,
    async prepare() {
      await site.command('set-role shop --allow read-messages,produce --topics shop.* --groups shop-*');
      await open('/accounts?tab=roles');
      await see('shop.*');
    },
  },
  incident: {
    height: 458,
    async prepare() {
      await shop.startIncident();
      await open(CLUSTER);
      await see('Change retention');
      // Only an expanded finding offers to skip a message.
      const stuck = page.getByRole('button', { name: /accounting/ });
      if ((await stuck.getAttribute('aria-expanded')) === 'false') await stuck.click();
      await see('Skip the message');
    },
  },
  alerts: {
    height: 410,
    async prepare() {
      await shop.startIncident();
      await open(`${CLUSTER}/alerts?tab=rules`);
      await press('New rule');
      await page.getByLabel('Condition').selectOption('lag-seconds');
      await page.getByLabel('For at least').fill('0');
      await page.locator('dialog [type=submit]').click();
      await page.locator('dialog').waitFor({ state: 'detached' });
      await open(`${CLUSTER}/alerts`);
      await see('archive');
    },
  },
  'reset-offsets': {
    async prepare() {
      await shop.addStoppedGroup('reporting', 'orders');
      await open(`${CLUSTER}/groups/reporting`);
      await press('Reset offsets');
      await see(/Reads .* again/);
    },
  },
};

const open = (url: string) => navigate(page, url);
const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
const see = (text: string | RegExp) => page.getByText(text).filter({ visible: true }).first().waitFor();

async function openWithCharts(url: string, text: string): Promise<void> {
  await open(url);
  await sleep(Math.max(0, chartsReadyAtMs - Date.now()));
  await see(text);
}

async function signIn(): Promise<void> {
  await page.locator('[name=username]').fill('admin');
  await page.locator('[name=password]').fill('123456');
  await page.keyboard.press('Enter');
  const password = crypto.randomUUID();
  for (const name of ['newPassword', 'repeated']) await page.locator(`[name=${name}]`).fill(password);
  await page.keyboard.press('Enter');
  await see('Sign out');
}

async function take(name: string, { height = VIEWPORT.height, prepare }: Picture): Promise<void> {
  await prepare();
  await page.mouse.move(0, 0);
  const file = path.join(import.meta.dirname, `../docs/images/${name}.png`);
  const dialog = page.getByRole('dialog');
  const png = (await dialog.isVisible())
    ? await dialog.screenshot({ path: file })
    : await page.screenshot({ path: file, clip: { x: 0, y: 0, width: VIEWPORT.width, height } });
  await page.keyboard.press('Escape');
  console.log(`${name}.png: ${Math.round(png.length / 1000)} KB`);
}

const names = process.argv.slice(2);
const unknown = names.find((name) => !Object.hasOwn(PICTURES, name));
if (unknown !== undefined) {
  console.error(`unknown picture '${unknown}'; choose from ${Object.keys(PICTURES).join(', ')}`);
  process.exit(2);
}

await using shop = await startShop();
await using browser = await openDashboard('about:blank', { viewport: VIEWPORT, timezoneId: 'UTC' });
const { page } = browser;
// History is stored by the minute, so a dashboard that starts late in a minute has charts that begin with a gap.
await sleep(MINUTE_MS - (Date.now() % MINUTE_MS));
const settings = { bootstrapServers: shop.bootstrapServers };
await using site = await startSite({
  hasAccounts: true,
  clusters: [
    { name: 'production', settings, commandArguments: ['--profile', 'production'], diagnosis: { graceMs: 30_000 } },
  ],
});
await page.goto(site.url);
await signIn();
const chartsReadyAtMs = Date.now() + CHART_MS;
for (const [name, picture] of Object.entries(PICTURES)) {
  if (names.length === 0 || names.includes(name)) await take(name, picture);
}
if (browser.errors.length > 0) throw new Error(`the dashboard failed: ${browser.errors.join('; ')}`);
