import { h } from 'preact';
import { choiceLinks, textButton } from '../components/controls.js';
import { code, div, fragment, p } from '../components/elements.js';
import { card, pageHeader } from '../components/layout.js';
import { intervalText, nameText } from '../components/names.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useReport } from '../state/cluster.js';
import { addRole } from './role-dialogs.js';
import { RoleList } from './roles.js';
import { addUser } from './user-dialogs.js';
import { UserList } from './users.js';

const TABS = { '': t('Users'), roles: t('Roles') };

/** @param {{ params: Params }} props */
export function UsersPage({ params }) {
  const { isRoot, hasAuth, user, readable, writable } = useAccess();
  const report = useReport();
  const hasLeader = report.data?.leader_id !== undefined;
  if (!isRoot) {
    return fragment(
      pageHeader(t('Users and roles'), rich('The rights of {0}. Managing users needs the root role.', nameText(user))),
      rightsCard(t('You may read'), readable),
      rightsCard(t('You may write'), writable),
    );
  }
  const showsRoles = params.tab === 'roles';
  return fragment(
    pageHeader(
      t('Users and roles'),
      t('Who may sign in, and which keys they may read and write.'),
      textButton(showsRoles ? t('New role') : t('New user'), showsRoles ? addRole : addUser, {
        icon: 'plus',
        kind: 'primary',
        disabled: !hasLeader,
      }),
    ),
    !hasAuth &&
      notice(
        'accent',
        rich(
          'Authentication is off, so every client has all rights. To turn it on, give a user named root the root role, and run {0}.',
          code('', 'etcdctl auth enable'),
        ),
      ),
    choiceLinks('tabs', t('Users or roles'), 'tab', TABS),
    whenLoaded(report, () =>
      hasLeader
        ? h(showsRoles ? RoleList : UserList, null)
        : div(
            'card',
            emptyState('user', t('This list needs a leader'), t('It appears when the cluster has a leader again.')),
          ),
    ),
  );
}

/**
 * @param {string} title
 * @param {Api.Interval[]} intervals
 */
function rightsCard(title, intervals) {
  return card(
    { title },
    intervals.length > 0
      ? dataTable(intervals, [{ title: t('Keys'), kind: 'wide', cell: intervalText }])
      : p('card-body muted', t('No keys.')),
  );
}
