import { useLayoutEffect, useRef } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { button, div, form, h1, img, main, p, span } from '../components/elements.js';
import { submitHandler, textField } from '../components/form.js';
import { notice } from '../components/states.js';
import { rich, t } from '../language/language.js';
import { languageSwitch } from '../language/switch.js';
import { useAction } from '../state/query.js';

/** @import { FormValues } from '../components/form.js' */

/** @param {{ reason: string, certificateUser?: string, onToken: (token: string) => void }} props */
export function SignIn({ reason, certificateUser, onToken }) {
  const { start, isBusy, error } = useAction();
  const ref = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => {
    document.title = t('Sign in · Kvorum');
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
      div('row', span('grow', img({ src: 'logo.svg', alt: '', width: 40, height: 40 })), languageSwitch()),
      div('', h1('', t('Sign in to Kvorum')), p('muted', t('With your etcd user on {0}', location.host))),
      reason && !error && notice('accent', rich('{0} Sign in to continue.', reason)),
      error && notice('critical', error.message),
      textField(t('User'), { ref, name: 'user', autocomplete: 'username' }),
      textField(t('Password'), { name: 'password', type: 'password', autocomplete: 'current-password' }),
      button({ class: 'button primary', 'aria-busy': isBusy }, t('Sign in')),
      certificateUser && textButton(t('Use my client certificate'), () => onToken('')),
      !window.isSecureContext &&
        p('muted small', t('This connection has no TLS, so the password is sent unencrypted.')),
    ),
  );
}
