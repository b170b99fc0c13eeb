/** The English wording of all areas, which the terminal and the dashboard share. */
import { type AreaText, joinTexts } from './area-text.ts';
import { CLUSTER_TEXT } from './cluster/text.ts';
import { FLOW_TEXT } from './flows/text.ts';
import { GROUP_TEXT } from './groups/text.ts';
import { LOG_TEXT } from './logs/text.ts';
import { SERVICE_TEXT } from './services/text.ts';
import { TRAFFIC_TEXT } from './traffic/text.ts';

export const ENGLISH: AreaText = joinTexts(CLUSTER_TEXT, FLOW_TEXT, GROUP_TEXT, LOG_TEXT, SERVICE_TEXT, TRAFFIC_TEXT);
