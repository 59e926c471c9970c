import { h } from 'preact';
import { call } from '../client/gateway.js';
import { iconButton, textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { div, span, strong } from '../components/elements.js';
import { badge, card } from '../components/layout.js';
import { nameText } from '../components/names.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64, shortKey } from '../data/bytes.js';
import { t } from '../language/language.js';
import { useNameList } from './name-list.js';
import { GrantPermissionDialog, deleteRole, permissionText, revokePermission } from './role-dialogs.js';

/** @import { Column } from '../components/table.js' */

export function RoleList() {
  const { query, pager, filterField } = useNameList(
    async () => (await call('auth/role/list', {})).roles,
    (role) => call('auth/role/get', { role }),
  );

  /** @type {Column<{ name: string, perm?: Api.Permission[] }>[]} */
  const columns = [
    { title: t('Role'), cell: ({ name }) => strong('', nameText(name)) },
    {
      title: t('Permissions'),
      kind: 'wide',
      cell: ({ name, perm }) =>
        name === 'root'
          ? badge('accent', t('All keys and all administration'))
          : (perm?.map((permission) =>
              div(
                'row',
                permissionText(permission),
                iconButton('close', t('Revoke {0} from {1}', shortKey(fromBase64(permission.key)), name), () =>
                  revokePermission(name, permission),
                ),
              ),
            ) ?? span('muted', t('None'))),
    },
    {
      title: t('Actions'),
      kind: 'actions',
      cell: ({ name }) =>
        name !== 'root' &&
        div(
          'row',
          textButton(t('Grant permission'), () => openDialog(h(GrantPermissionDialog, { role: name })), {
            kind: 'quiet',
          }),
          iconButton('trash', t('Delete the role {0}', name), () => deleteRole(name)),
        ),
    },
  ];
  return card(
    { title: t('Roles'), aside: filterField },
    whenLoaded(query, (roles) =>
      roles.length > 0
        ? dataTable(roles, columns, ({ name }) => ({ key: name }))
        : emptyState('lock', t('No roles'), t('A role gives its users access to ranges of keys.')),
    ),
    pager,
  );
}
