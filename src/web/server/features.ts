/** The routes of all features. A feature is one line here, and its pages are listed in ui/features.ts. */

import { alertChannelRoutes } from './routes/alert-channels.ts';
import { alertRoutes } from './routes/alerts.ts';
import { messageRoutes } from './routes/messages.ts';
import { sessionRoutes } from './routes/session.ts';
import { sqlRoutes } from './routes/sql.ts';

export const ROUTES = [
  // Cluster state
  ...sessionRoutes,
  // Messages
  ...messageRoutes,
  ...sqlRoutes,
  // Alerts
  ...alertRoutes,
  ...alertChannelRoutes,
] as const;
