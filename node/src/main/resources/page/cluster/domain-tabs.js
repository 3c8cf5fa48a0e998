import {accountsView, loadAccounts} from './accounts.js';
import {aliasesView, loadAliases} from './aliases.js';
import {dmarcView, loadDmarc} from './dmarc.js';
import {dnsView, loadDns} from './dns.js';
import {loadOverview, overviewView} from './domain-overview.js';
import {BRANDING_TAB} from './branding.js';
import {domainSettingsView, loadDomainSettings} from './domain-settings.js';
import {MIGRATION_TAB} from './migration.js';
import {QUARANTINE_TAB} from './quarantine.js';
import {SCIM_TAB} from './scim.js';
import {SPAM_TAB} from './spam.js';
import {t} from './texts/common.js';
import {loadUsage, usageView} from './usage.js';

/**
 * The tabs of a domain's page, at #/domains/NAME/KEY. `load` runs every few seconds while the tab is open.
 * @type {{key: string, label: string, load: (domain: string) => Promise<unknown>, view: (domain: string) => unknown, isShown?: () => boolean}[]}
 */
export const DOMAIN_TABS = [
  {key: 'overview', label: t('overview'), load: loadOverview, view: overviewView},
  {key: 'accounts', label: t('accounts'), load: loadAccounts, view: accountsView},
  {key: 'aliases', label: t('aliases'), load: loadAliases, view: aliasesView},
  {key: 'dns', label: 'DNS', load: loadDns, view: dnsView},
  {key: 'dmarc', label: 'DMARC', load: loadDmarc, view: dmarcView},
  SPAM_TAB,
  QUARANTINE_TAB,
  {key: 'settings', label: t('settings'), load: loadDomainSettings, view: domainSettingsView},
  {key: 'usage', label: t('usage'), load: loadUsage, view: usageView},
  BRANDING_TAB,
  MIGRATION_TAB,
  SCIM_TAB,
];
