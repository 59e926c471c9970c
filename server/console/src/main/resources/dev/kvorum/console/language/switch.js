import { button } from '../components/elements.js';
import { reloadPage } from '../editor/drafts.js';
import { chooseOtherLanguage, language } from './language.js';

/** Names the other language in that language, so that its readers find the button. */
export function languageSwitch() {
  const [lang, title, text] = language === 'zh' ? ['en', 'English', 'EN'] : ['zh-CN', '中文', '中'];
  function onClick() {
    chooseOtherLanguage();
    reloadPage();
  }
  return button({ type: 'button', class: 'button quiet square', lang, title, 'aria-label': title, onClick }, text);
}
