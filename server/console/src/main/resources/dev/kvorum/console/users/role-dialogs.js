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

/** @import { FormValues } from '../components/form.js' */

/** @type {Record<string, string>} */
const ACCESS = { READ: 'Read', WRITE: 'Write', READWRITE: 'Read and write' };
const SCOPES = { prefix: 'A prefix', key: 'One key', range: 'A range', all: 'All keys' };

/** @param {Api.Permission} permission */
export function permissionText(permission) {
  return [badge('neutral', ACCESS[permission.permType ?? 'READ']), span('clip', intervalText(permission))];
}

export function addRole() {
  ask(
    {
      title: 'New role',
      action: 'Create role',
      done: 'Created the role',
      onSubmit: (values) => call('auth/role/add', { name: values('name') }),
    },
    textField('Name', { name: 'name' }),
  );
}

/** @param {string} role */
export function deleteRole(role) {
  ask(
    {
      title: 'Delete the role?',
      action: 'Delete role',
      destroys: true,
      done: 'Deleted the role',
      onSubmit: () => call('auth/role/delete', { role }),
    },
    p('', 'All users lose the permissions of ', strong('', nameText(role)), '. No keys are deleted.'),
  );
}

/**
 * @param {string} role
 * @param {Api.Permission} permission
 */
export function revokePermission(role, permission) {
  ask(
    {
      title: 'Revoke the permission?',
      action: 'Revoke permission',
      destroys: true,
      done: 'Revoked the permission',
      onSubmit: () => call('auth/role/revoke', { role, key: permission.key, range_end: permission.range_end }),
    },
    p('', 'The role ', strong('', nameText(role)), ' loses this permission:'),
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
        throw new Error('The end of the range must come after its first key.');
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
      title: 'Grant a permission',
      action: 'Grant',
      done: 'Granted the permission',
      onSubmit: (values) =>
        call('auth/role/grant', { name: role, perm: { permType: values('access'), ...intervalOf(values) } }),
    },
    p('', 'For all users with the role ', strong('', nameText(role)), '.'),
    selectField('Access', { name: 'access' }, Object.entries(ACCESS)),
    selectField(
      'Scope',
      { name: 'scope', onChange: (event) => setScope(event.currentTarget.value) },
      Object.entries(SCOPES),
    ),
    scope !== 'all' && textField(scope === 'prefix' ? 'Prefix' : 'Key', { name: 'key', class: 'key' }),
    scope === 'range' &&
      textField('End, not included (empty for no end)', { name: 'end', class: 'key', required: false }),
  );
}
