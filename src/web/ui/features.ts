/** The pages of all features, and their places in the navigation. The routes are listed in server/features.ts. */
import type { ComponentType } from 'preact';
import { AlertsPage } from './pages/alerts/page.tsx';
import { text as alertText } from './pages/alerts/strings.ts';

export interface Page {
  /** The path below `/clusters/NAME`. `:name` matches one segment, which the component receives as `name`. */
  readonly path: string;
  readonly component: ComponentType<{ name: string }>;
  readonly navigation?: { readonly label: string; readonly section: 'explore' | 'operate' | 'secure' };
}

export const PAGES: readonly Page[] = [
  { path: 'alerts', component: AlertsPage, navigation: { label: alertText.alerts, section: 'operate' } },
];
