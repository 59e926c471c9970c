import { useLayoutEffect, useRef } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { button, div, form, h1, img, main, p } from '../components/elements.js';
import { submitHandler, textField } from '../components/form.js';
import { notice } from '../components/states.js';
import { useAction } from '../state/query.js';

/** @import { FormValues } from '../components/form.js' */

/** @param {{ reason: string, certificateUser?: string, onToken: (token: string) => void }} props */
export function SignIn({ reason, certificateUser, onToken }) {
  const { start, isBusy, error } = useAction();
  const ref = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => {
    document.title = 'Sign in · Kvorum';
    ref.current?.focus();
  }, []);

  /** @param {FormValues} values */
  async function signIn(values) {
    const { token } = await call('auth/authenticate', { name: values('user'), password: values('password') });
    onToken(token);
  }

  return main(
    'centered',
    form(
      { class: 'card stack sign-in', onSubmit: submitHandler((values) => start(() => signIn(values))) },
      img({ src: 'logo.svg', alt: '', width: 40, height: 40 }),
      div('', h1('', 'Sign in to Kvorum'), p('muted', `With your etcd user on ${location.host}`)),
      reason && !error && notice('accent', reason, ' Sign in to continue.'),
      error && notice('critical', error.message),
      textField('User', { ref, name: 'user', autocomplete: 'username' }),
      textField('Password', { name: 'password', type: 'password', autocomplete: 'current-password' }),
      button({ class: 'button primary', 'aria-busy': isBusy }, 'Sign in'),
      certificateUser && textButton('Use my client certificate', () => onToken('')),
      !window.isSecureContext && p('muted small', 'This connection has no TLS, so the password is sent unencrypted.'),
    ),
  );
}
