/** Starts a lab, and uses its page as a learner does. */
import type { BrowserContextOptions, Locator, Page } from 'playwright-core';
import { serveLab } from '../../../../src/addons/lab/server/server.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { type OpenDashboard, openDashboard } from '../support.ts';

export interface OpenLab extends OpenDashboard {
  readonly url: string;
}

export async function openLab(options: BrowserContextOptions = {}): Promise<OpenLab> {
  const onFatal = (error: unknown): never => {
    throw error;
  };
  const browser = await openDashboard('about:blank', { viewport: { width: 1280, height: 720 }, ...options });
  const server = await serveLab({ runtime: nodeRuntime, onFatal, port: 0 });
  await browser.page.goto(server.url);
  await idle(browser.page);
  return {
    ...browser,
    url: server.url,
    async [Symbol.asyncDispose]() {
      await browser[Symbol.asyncDispose]();
      await server.close();
    },
  };
}

export async function idle(page: Page): Promise<void> {
  await page.locator('main[aria-busy=false]').waitFor();
}

/** Activates a control with the keyboard, and waits for its action. */
export async function press(control: Locator): Promise<void> {
  await control.press('Enter');
  await idle(control.page());
}

export async function startLesson(page: Page, index: number): Promise<void> {
  const menu = page.locator('aside summary');
  if (await menu.isVisible()) await menu.press('Enter');
  await press(page.locator('.lesson-list button').nth(index));
}

/** Predicts the first choice and runs the step. Only keys are used, so this fails if the page has lost the focus. */
export async function playStep(page: Page): Promise<void> {
  const hasQuestion = await page.locator('.ask fieldset').isVisible();
  for (const key of hasQuestion ? ['Tab', 'Space', 'Tab', 'Enter'] : ['Tab', 'Enter']) await page.keyboard.press(key);
  await idle(page);
}
