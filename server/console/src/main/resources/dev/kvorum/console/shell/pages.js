import { ActivityPage } from '../activity/page.js';
import { BackupsPage } from '../backups/page.js';
import { KeysPage } from '../keys/page.js';
import { t } from '../language/language.js';
import { LeasesPage } from '../leases/page.js';
import { OverviewPage } from '../overview/page.js';
import { ServicesPage } from '../services/page.js';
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
  { path: '', title: t('Overview'), icon: 'overview', component: OverviewPage },
  { path: 'keys', title: t('Keys'), icon: 'key', component: KeysPage },
  { path: 'services', title: t('Services'), icon: 'service', component: ServicesPage },
  { path: 'space', title: t('Space'), icon: 'space', component: SpacePage },
  { path: 'activity', title: t('Activity'), icon: 'activity', component: ActivityPage, needsRoot: true },
  { path: 'leases', title: t('Leases and locks'), icon: 'lock', component: LeasesPage },
  { path: 'users', title: t('Users and roles'), icon: 'user', component: UsersPage },
  { path: 'backups', title: t('Backups'), icon: 'backup', component: BackupsPage, needsRoot: true },
];
