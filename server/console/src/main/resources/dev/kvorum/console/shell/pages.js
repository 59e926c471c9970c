import { ActivityPage } from '../activity/page.js';
import { BackupsPage } from '../backups/page.js';
import { KeysPage } from '../keys/page.js';
import { LeasesPage } from '../leases/page.js';
import { OverviewPage } from '../overview/page.js';
import { SpacePage } from '../space/page.js';
import { UsersPage } from '../users/page.js';

/** @import { IconName } from '../components/icon.js' */

/**
 * @typedef {object} Page
 * @property {string} path
 * @property {string} title
 * @property {IconName} icon
 * @property {import('preact').FunctionComponent<{ params: Params }>} component
 * @property {boolean} [needsRoot]
 */

/** @type {Page[]} */
export const PAGES = [
  { path: '', title: 'Overview', icon: 'overview', component: OverviewPage },
  { path: 'keys', title: 'Keys', icon: 'key', component: KeysPage },
  { path: 'space', title: 'Space', icon: 'space', component: SpacePage },
  { path: 'activity', title: 'Activity', icon: 'activity', component: ActivityPage, needsRoot: true },
  { path: 'leases', title: 'Leases and locks', icon: 'lock', component: LeasesPage },
  { path: 'users', title: 'Users and roles', icon: 'user', component: UsersPage },
  { path: 'backups', title: 'Backups', icon: 'backup', component: BackupsPage, needsRoot: true },
];
