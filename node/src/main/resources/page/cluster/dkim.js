import {html} from '../parts/html.js';
import {ask, part} from './api.js';
import {commandButton, commandColumn, word} from './command.js';
import {localTime} from './format.js';
import {cardView, copyView, factsView, pill} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/dns.js';

export const loadDkim = (/** @type {string} */ domain) =>
  loadPage({keys: `GET /v1/domains/${part(domain)}/dkim`, rotation: `GET /v1/domains/${part(domain)}/dkim-rotation`});

const rotate = (/** @type {string} */ domain, /** @type {boolean} */ isPending) => ({
  title: t('rotate'),
  button: t(isPending ? 'continueRotation' : 'rotate'),
  text: t('rotateText'),
  line: () => `staffetta domain dkim ${word(domain)} --rotate`,
  run: () => ask(`POST /v1/domains/${part(domain)}/dkim-rotation`),
});

const selectors = (/** @type {Api.DkimKeyBody[]} */ keys) => keys.map((key) => key.selector).join(', ');

const rotationView = (/** @type {Api.DkimRotationBody} */ {pending, retiring, retireAt, nextRotation}) => html`
  ${pending.length ? html`<p>${t('rotationWaits', selectors(pending))}</p>` : ''}
  ${pending.map((/** @type {Api.DkimKeyBody} */ key) => factsView([[common('name'), copyView(`${key.selector}._domainkey`)], [t('type'), 'TXT'], [t('value'), copyView(key.record)]]))}
  ${retiring.length ? html`<p>${retireAt ? t('retiring', selectors(retiring), localTime(retireAt)) : t('retiringLater', selectors(retiring))}</p>` : ''}
  ${nextRotation ? html`<p class="soft">${t('nextRotation', localTime(nextRotation))}</p>` : ''}`;

const makeKey = (/** @type {string} */ domain) => ({
  title: t('newKey'),
  button: t('newKey'),
  text: t('newKeyText'),
  fields: [
    {name: 'algorithm', label: t('algorithm'), value: 'rsa', options: /** @type {[string, string][]} */ ([['rsa', t('rsa')], ['ed25519', t('ed25519')]])},
    {name: 'selector', label: t('selector'), hint: common('optional'), isOptional: true},
  ],
  line: (/** @type {any} */ {algorithm, selector}) => `staffetta domain dkim ${word(domain)} --algorithm ${algorithm}${selector ? ` --selector ${word(selector)}` : ''}`,
  run: async (/** @type {any} */ {algorithm, selector}) => {
    await ask(`POST /v1/domains/${part(domain)}/dkim`, selector ? {algorithm, selector} : {algorithm});
  },
});

const changeKey = (/** @type {string} */ domain, /** @type {string} */ selector, isRemoval = false) => ({
  title: t('key', selector),
  button: isRemoval ? common('remove') : t('activate'),
  text: t(isRemoval ? 'removeKeyText' : 'activateText'),
  isDanger: isRemoval,
  line: () => `staffetta domain dkim ${word(domain)} --${isRemoval ? 'remove' : 'activate'} ${word(selector)}`,
  run: () => ask(isRemoval ? `DELETE /v1/domains/${part(domain)}/dkim/${part(selector)}` : `POST /v1/domains/${part(domain)}/dkim/${part(selector)}/activate`),
});

/** A domain's DKIM keys; their records are among its DNS records. */
export function dkimView(/** @type {string} */ domain) {
  const {keys, rotation} = pageData();
  if (!keys) {
    return '';
  }
  const actions = [commandButton(rotate(domain, rotation.pending.length > 0)), commandButton(makeKey(domain))];
  return cardView({name: 'dkim', title: t('keys'), text: keys.length ? '' : t('noKey'), actions}, rotationView(rotation), dataTable('keys', [
    {label: t('selector'), cell: ({selector}) => selector},
    {label: t('algorithm'), cell: ({algorithm}) => t.or(algorithm)},
    {label: common('status'), cell: ({active}) => (active ? pill(common('active'), 'good') : pill(common('inactive')))},
    commandColumn(({selector, active}) => [...(active ? [] : [changeKey(domain, selector)]), changeKey(domain, selector, true)]),
  ], /** @type {Api.DkimKeyBody[]} */ (keys)));
}
