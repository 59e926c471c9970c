import { h } from 'preact';
import { choiceLinks, textButton } from '../components/controls.js';
import { code, div, fragment, p } from '../components/elements.js';
import { card, pageHeader } from '../components/layout.js';
import { intervalText, nameText } from '../components/names.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { useAccess } from '../state/access.js';
import { useReport } from '../state/cluster.js';
import { addRole } from './role-dialogs.js';
import { RoleList } from './roles.js';
import { addUser } from './user-dialogs.js';
import { UserList } from './users.js';

const TABS = { '': 'Users', roles: 'Roles' };

/** @param {{ params: Params }} props */
export function UsersPage({ params }) {
  const { isRoot, hasAuth, user, readable, writable } = useAccess();
  const report = useReport();
  const hasLeader = report.data?.leader_id !== undefined;
  if (!isRoot) {
    return fragment(
      pageHeader('Users and roles', ['The rights of ', nameText(user), '. Managing users needs the root role.']),
      rightsCard('You may read', readable),
      rightsCard('You may write', writable),
    );
  }
  const showsRoles = params.tab === 'roles';
  return fragment(
    pageHeader(
      'Users and roles',
      'Who may sign in, and which keys they may read and write.',
      textButton(showsRoles ? 'New role' : 'New user', showsRoles ? addRole : addUser, {
        icon: 'plus',
        kind: 'primary',
        disabled: !hasLeader,
      }),
    ),
    !hasAuth &&
      notice(
        'accent',
        'Authentication is off, so every client has all rights. ',
        'To turn it on, give a user named root the root role, and run ',
        code('', 'etcdctl auth enable'),
        '.',
      ),
    choiceLinks('tabs', 'Users or roles', 'tab', TABS),
    whenLoaded(report, () =>
      hasLeader
        ? h(showsRoles ? RoleList : UserList, null)
        : div(
            'card',
            emptyState('user', 'This list needs a leader', 'It appears when the cluster has a leader again.'),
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
      ? dataTable(intervals, [{ title: 'Keys', kind: 'wide', cell: intervalText }])
      : p('card-body muted', 'No keys.'),
  );
}
