import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { FormDialog, ask, openDialog } from '../components/dialog.js';
import { p, strong } from '../components/elements.js';
import { checkbox, selectField, textField } from '../components/form.js';
import { nameText } from '../components/names.js';
import { notice } from '../components/states.js';
import { useQuery } from '../state/query.js';

/** @import { FormValues } from '../components/form.js' */

function passwordFields() {
  return [
    textField('Password', { name: 'password', type: 'password', autocomplete: 'new-password' }),
    textField('Repeat the password', { name: 'repeated', type: 'password', autocomplete: 'new-password' }),
  ];
}

/** @param {FormValues} values */
function passwordOf(values) {
  if (values('password') !== values('repeated')) {
    throw new Error('The two passwords differ.');
  }
  return values('password');
}

function NewUserDialog() {
  const [noPassword, setNoPassword] = useState(false);
  return h(
    FormDialog,
    {
      title: 'New user',
      action: 'Create user',
      done: 'Created the user',
      onSubmit: (values) =>
        call('auth/user/add', {
          name: values('name'),
          password: passwordOf(values),
          options: { no_password: noPassword },
        }),
    },
    textField('Name', { name: 'name' }),
    !noPassword && passwordFields(),
    checkbox('Signs in only with a client certificate', noPassword, setNoPassword),
  );
}

export function addUser() {
  openDialog(h(NewUserDialog, null));
}

/** @param {string} name */
export function setPassword(name) {
  ask(
    {
      title: 'Set a new password',
      action: 'Set password',
      done: 'Set the password',
      onSubmit: (values) => call('auth/user/changepw', { name, password: passwordOf(values) }),
    },
    p('', 'Clients of ', strong('', nameText(name)), ' will have to sign in again.'),
    passwordFields(),
  );
}

/** @param {string} name */
export function deleteUser(name) {
  ask(
    {
      title: 'Delete the user?',
      action: 'Delete user',
      destroys: true,
      done: 'Deleted the user',
      onSubmit: () => call('auth/user/delete', { name }),
    },
    p('', 'Clients of ', strong('', nameText(name)), ' lose all access. No keys are deleted.'),
  );
}

/**
 * @param {string} name
 * @param {string} role
 */
export function revokeRole(name, role) {
  ask(
    {
      title: 'Revoke the role?',
      action: 'Revoke role',
      destroys: true,
      done: 'Revoked the role',
      onSubmit: () => call('auth/user/revoke', { name, role }),
    },
    p('', strong('', nameText(name)), ' loses the permissions of ', strong('', nameText(role)), '.'),
  );
}

/** @param {{ user: string, granted: string[] }} props */
export function GrantRoleDialog({ user, granted }) {
  const query = useQuery(() => call('auth/role/list', {}), []);
  // The root role can be granted without having been created.
  const roles = [...(query.data?.roles ?? []), 'root'].filter((role) => !granted.includes(role));
  return h(
    FormDialog,
    {
      title: 'Grant a role',
      action: 'Grant',
      done: 'Granted the role',
      onSubmit: (values) => call('auth/user/grant', { user, role: values('role') }),
    },
    p('', strong('', nameText(user)), ' gets all permissions of the role.'),
    selectField('Role', { name: 'role', 'aria-busy': !query.data }, [
      ['', 'Choose a role'],
      ...[...new Set(roles)].map((role) => [role, role]),
    ]),
    query.error && notice('critical', query.error.message),
  );
}
