import {html} from '../parts/html.js';
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {set} from './jmap.js';
import {OLD_SIGNATURE} from './storage.js';
import {t} from './texts.js';

// The signature is the textSignature of the account's own identity, which is the first (RFC 8621 6).

/** @returns {string} empty until the identities are loaded */
export const signature = () => state.identities[0]?.textSignature ?? '';

/** The field in the settings. */
export function signatureView() {
  const old = localStorage.getItem(OLD_SIGNATURE);
  return html`<label>${t('signature')}<textarea rows="3" dir="auto" .value=${signature()} ?disabled=${!state.identities.length}
      @change=${(/** @type {any} */ event) => saveSignature(event.target.value)}></textarea></label>
    ${old && state.identities.length && !signature()
      ? html`<p class="line"><span class="grow"><span class="soft">${t('oldSignature')}</span> <bdi>${old}</bdi></span>
          <button @click=${() => saveSignature(old)}>${t('useSignature')}</button>
          <button @click=${forgetOldSignature}>${t('remove')}</button></p>`
      : ''}`;
}

/** @param {string} textSignature */
async function saveSignature(textSignature) {
  const [own, ...others] = state.identities;
  try {
    await set('Identity', {update: {[own.id]: {textSignature}}});
  } catch (refusal) {
    notify(t('notDone', /** @type {Error} */ (refusal).message));
    return;
  }
  change({identities: [{...own, textSignature}, ...others]});
  forgetOldSignature();
  notify(t('saved'));
}

function forgetOldSignature() {
  localStorage.removeItem(OLD_SIGNATURE);
  change();
}
