/** The routes of all features. A feature is one line here, and its pages are listed in ui/features.ts. */
import { sessionRoutes } from './routes/session.ts';

export const ROUTES = [
  // Cluster state
  ...sessionRoutes,
] as const;
