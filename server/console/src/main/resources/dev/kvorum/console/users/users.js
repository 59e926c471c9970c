import { h } from 'preact';
import { call } from '../client/gateway.js';
import { iconButton, textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { div, span, strong } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { badge, card } from '../components/layout.js';
import { nameText } from '../components/names.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useNameList } from './name-list.js';
import { GrantRoleDialog, deleteUser, revokeRole, setPassword } from './user-dialogs.js';

/** @import { Column } from '../components/table.js' */

export function UserList() {
  const { hasAuth } = useAccess();
  const { query, pager, filterField } = useNameList(
    async () => (await call('auth/user/list', {})).users,
    (name) => call('auth/user/get', { name }),
  );
  const isProtected = (/** @type {string} */ name) => hasAuth && name === 'root';

  /** @type {Column<{ name: string, roles?: string[] }>[]} */
  const columns = [
    { title: t('User'), cell: ({ name }) => strong('status', icon('user'), nameText(name)) },
    {
      title: t('Roles'),
      kind: 'wide',
      cell: ({ name, roles }) =>
        div(
          'row wrap',
          roles?.map((role) =>
            badge(
              role === 'root' ? 'accent' : 'neutral',
              nameText(role),
              !(isProtected(name) && role === 'root') &&
                iconButton('close', t('Revoke {0} from {1}', role, name), () => revokeRole(name, role)),
            ),
          ) ?? span('muted', t('None')),
        ),
    },
    {
      title: t('Actions'),
      kind: 'actions',
      cell: ({ name, roles = [] }) =>
        div(
          'row',
          textButton(t('Grant role'), () => openDialog(h(GrantRoleDialog, { user: name, granted: roles })), {
            kind: 'quiet',
          }),
          textButton(t('Set password'), () => setPassword(name), { kind: 'quiet' }),
          !isProtected(name) && iconButton('trash', t('Delete the user {0}', name), () => deleteUser(name)),
        ),
    },
  ];
  return card(
    { title: t('Users'), aside: filterField },
    whenLoaded(query, (users) =>
      users.length > 0
        ? dataTable(users, columns, ({ name }) => ({ key: name }))
        : emptyState('user', t('No users'), t('A user signs in with a password or a client certificate.')),
    ),
    pager,
  );
}
