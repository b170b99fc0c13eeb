/** The pages for reassignments, ACLs, SCRAM users and quotas. */

import type { Page } from '../features.ts';
import { isAllowed, type Session } from '../session.ts';
import { AclsPage } from './acls-page.tsx';
import { QuotasPage } from './quotas-page.tsx';
import { ReassignmentsPage } from './reassignments-page.tsx';
import { text } from './strings.ts';
import { UsersPage } from './users-page.tsx';

const isVisible = (session: Session) => isAllowed(session, 'view');

export const CHANGE_PAGES: readonly Page[] = [
  {
    path: 'reassignments',
    component: ReassignmentsPage,
    navigation: { label: text.reassignments, section: 'operate' },
  },
  { path: 'acls', component: AclsPage, navigation: { label: text.acls, section: 'secure' }, isVisible },
  { path: 'users', component: UsersPage, navigation: { label: text.users, section: 'secure' }, isVisible },
  { path: 'quotas', component: QuotasPage, navigation: { label: text.quotas, section: 'secure' }, isVisible },
];
