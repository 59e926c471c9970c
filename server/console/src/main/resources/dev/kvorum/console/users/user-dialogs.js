import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { FormDialog, ask, openDialog } from '../components/dialog.js';
import { p, strong } from '../components/elements.js';
import { checkbox, selectField, textField } from '../components/form.js';
import { nameText } from '../components/names.js';
import { notice } from '../components/states.js';
import { rich, t } from '../language/language.js';
import { useQuery } from '../state/query.js';

/** @import { FormValues } from '../components/form.js' */

function passwordFields() {
  return [
    textField(t('Password'), { name: 'password', type: 'password', autocomplete: 'new-password' }),
    textField(t('Repeat the password'), { name: 'repeated', type: 'password', autocomplete: 'new-password' }),
  ];
}

/** @param {FormValues} values */
function passwordOf(values) {
  if (values('password') !== values('repeated')) {
    throw new Error(t('The two passwords differ.'));
  }
  return values('password');
}

function NewUserDialog() {
  const [noPassword, setNoPassword] = useState(false);
  return h(
    FormDialog,
    {
      title: t('New user'),
      action: t('Create user'),
      done: t('Created the user'),
      onSubmit: (values) =>
        call('auth/user/add', {
          name: values('name'),
          password: passwordOf(values),
          options: { no_password: noPassword },
        }),
    },
    textField(t('Name'), { name: 'name' }),
    !noPassword && passwordFields(),
    checkbox(t('Signs in only with a client certificate'), noPassword, setNoPassword),
  );
}

export function addUser() {
  openDialog(h(NewUserDialog, null));
}

/** @param {string} name */
export function setPassword(name) {
  ask(
    {
      title: t('Set a new password'),
      action: t('Set password'),
      done: t('Set the password'),
      onSubmit: (values) => call('auth/user/changepw', { name, password: passwordOf(values) }),
    },
    p('', rich('Clients of {0} will have to sign in again.', strong('', nameText(name)))),
    passwordFields(),
  );
}

/** @param {string} name */
export function deleteUser(name) {
  ask(
    {
      title: t('Delete the user?'),
      action: t('Delete user'),
      destroys: true,
      done: t('Deleted the user'),
      onSubmit: () => call('auth/user/delete', { name }),
    },
    p('', rich('Clients of {0} lose all access. No keys are deleted.', strong('', nameText(name)))),
  );
}

/**
 * @param {string} name
 * @param {string} role
 */
export function revokeRole(name, role) {
  ask(
    {
      title: t('Revoke the role?'),
      action: t('Revoke role'),
      destroys: true,
      done: t('Revoked the role'),
      onSubmit: () => call('auth/user/revoke', { name, role }),
    },
    p('', rich('{0} loses the permissions of {1}.', strong('', nameText(name)), strong('', nameText(role)))),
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
      title: t('Grant a role'),
      action: t('Grant'),
      done: t('Granted the role'),
      onSubmit: (values) => call('auth/user/grant', { user, role: values('role') }),
    },
    p('', rich('{0} gets all permissions of the role.', strong('', nameText(user)))),
    selectField(t('Role'), { name: 'role', 'aria-busy': !query.data }, [
      ['', t('Choose a role')],
      ...[...new Set(roles)].map((role) => [role, role]),
    ]),
    query.error && notice('critical', query.error.message),
  );
}
