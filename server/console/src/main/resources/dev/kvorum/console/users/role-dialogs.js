import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { FormDialog, ask } from '../components/dialog.js';
import { div, p, span, strong } from '../components/elements.js';
import { selectField, textField } from '../components/form.js';
import { badge } from '../components/layout.js';
import { intervalText, nameText } from '../components/names.js';
import { parseKey } from '../data/bytes.js';
import { prefixRange, toInterval } from '../data/ranges.js';
import { rich, t } from '../language/language.js';

/** @import { FormValues } from '../components/form.js' */

/** @type {Record<string, string>} */
const ACCESS = { READ: t('Read'), WRITE: t('Write'), READWRITE: t('Read and write') };
const SCOPES = { prefix: t('A prefix'), key: t('One key'), range: t('A range'), all: t('All keys') };

/** @param {Api.Permission} permission */
export function permissionText(permission) {
  return [badge('neutral', ACCESS[permission.permType ?? 'READ']), span('clip', intervalText(permission))];
}

export function addRole() {
  ask(
    {
      title: t('New role'),
      action: t('Create role'),
      done: t('Created the role'),
      onSubmit: (values) => call('auth/role/add', { name: values('name') }),
    },
    textField(t('Name'), { name: 'name' }),
  );
}

/** @param {string} role */
export function deleteRole(role) {
  ask(
    {
      title: t('Delete the role?'),
      action: t('Delete role'),
      destroys: true,
      done: t('Deleted the role'),
      onSubmit: () => call('auth/role/delete', { role }),
    },
    p('', rich('All users lose the permissions of {0}. No keys are deleted.', strong('', nameText(role)))),
  );
}

/**
 * @param {string} role
 * @param {Api.Permission} permission
 */
export function revokePermission(role, permission) {
  ask(
    {
      title: t('Revoke the permission?'),
      action: t('Revoke permission'),
      destroys: true,
      done: t('Revoked the permission'),
      onSubmit: () => call('auth/role/revoke', { role, key: permission.key, range_end: permission.range_end }),
    },
    p('', rich('The role {0} loses this permission:', strong('', nameText(role)))),
    div('callout row', permissionText(permission)),
  );
}

/** @param {FormValues} values */
function intervalOf(values) {
  const start = parseKey(values('key'));
  const end = parseKey(values('end'));
  switch (values('scope')) {
    case 'key':
      return { key: btoa(start) };
    case 'range':
      if (end && end <= start) {
        throw new Error(t('The end of the range must come after its first key.'));
      }
      return toInterval({ start, end: end || null });
    default:
      return toInterval(prefixRange(start));
  }
}

/** @param {{ role: string }} props */
export function GrantPermissionDialog({ role }) {
  const [scope, setScope] = useState('prefix');
  return h(
    FormDialog,
    {
      title: t('Grant a permission'),
      action: t('Grant'),
      done: t('Granted the permission'),
      onSubmit: (values) =>
        call('auth/role/grant', { name: role, perm: { permType: values('access'), ...intervalOf(values) } }),
    },
    p('', rich('For all users with the role {0}.', strong('', nameText(role)))),
    selectField(t('Access'), { name: 'access' }, Object.entries(ACCESS)),
    selectField(
      t('Scope'),
      { name: 'scope', onChange: (event) => setScope(event.currentTarget.value) },
      Object.entries(SCOPES),
    ),
    scope !== 'all' && textField(scope === 'prefix' ? t('Prefix') : t('Key'), { name: 'key', class: 'key' }),
    scope === 'range' &&
      textField(t('End, not included (empty for no end)'), { name: 'end', class: 'key', required: false }),
  );
}
