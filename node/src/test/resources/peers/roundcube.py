"""Reads mail with Roundcube as a browser does: logs in, lists, reads, flags, moves.

roundcube.py DIRECTORY IMAP-PORT WEB-PORT ADDRESS PASSWORD FOLDER   FOLDER takes the third message.
"""
import contextlib, http.cookiejar, json, os, re, subprocess, sys, time, urllib.error, urllib.parse, urllib.request


@contextlib.contextmanager
def serve(directory, imap, web, plugins=()):
    """Runs Roundcube on loopback."""
    settings = {'DB_DSNW': f'sqlite:///{directory}/roundcube.db', 'IMAP_HOST': json.dumps([f'127.0.0.1:{imap}']),
                'DES_KEY': 'twenty-four-characters-k', 'LOG_DIR': directory, 'TEMP_DIR': directory,
                'PLUGINS': json.dumps(plugins)}
    environment = os.environ | {'ROUNDCUBE_' + name: value for name, value in settings.items()}
    subprocess.run(['php', '-r', "$d = new PDO('sqlite:' . $argv[1]);"
                    "$d->exec(file_get_contents('/usr/share/roundcube/SQL/sqlite.initial.sql'));",
                    f'{directory}/roundcube.db'], check=True)
    server = subprocess.Popen(['php', '-S', f'127.0.0.1:{web}', '-t', '/var/lib/roundcube'], env=environment,
                              stdout=subprocess.DEVNULL, stderr=open(f'{directory}/php.log', 'w'))
    try:
        yield
    finally:
        server.terminate()


class Browser:
    """One user's session."""

    def __init__(self, imap, web, address, password):
        self.web = web
        self.opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
        self.token = ''
        for _ in range(400):
            try:
                page = self.ask({}, task='login')
                break
            except urllib.error.URLError as e:
                assert isinstance(e.reason, ConnectionRefusedError), e
                time.sleep(0.05)
        self.token = re.search(r'"request_token":"([^"]+)"', page).group(1)
        page = self.ask({'_user': address, '_pass': password, '_host': f'127.0.0.1:{imap}', '_task': 'login',
                         '_action': 'login'}, task='login')
        assert '"task":"mail"' in page, page[:3000]
        self.token = re.search(r'"request_token":"([^"]+)"', page).group(1)

    def ask(self, fields, **query):
        data = urllib.parse.urlencode(fields | {'_token': self.token}).encode() if fields else None
        request = urllib.request.Request(
            f'http://127.0.0.1:{self.web}/?' + urllib.parse.urlencode({'_' + k: v for k, v in query.items()}), data)
        request.add_header('X-Roundcube-Request', self.token)
        return self.opener.open(request, timeout=60).read().decode()

    def remote(self, fields, **query):
        answer = json.loads(self.ask(fields, remote=1, **query))
        assert answer.get('exec') is not None and 'error' not in answer['exec'], answer
        return answer['exec']

    def subjects(self, folder):
        return sorted(re.findall(r'"subject":"([^"]*)"', self.remote({}, task='mail', action='list', mbox=folder)))


if __name__ == '__main__':
    directory, imap, web, address, password, folder = sys.argv[1:]
    with serve(directory, imap, web):
        user = Browser(imap, web, address, password)
        print(user.subjects('INBOX'))
        print('second' in user.ask({}, task='mail', action='show', mbox='INBOX', uid=2))
        user.remote({'_uid': 1, '_flag': 'flagged', '_mbox': 'INBOX'}, task='mail', action='mark')
        user.remote({'_uid': 3, '_mbox': 'INBOX', '_target_mbox': folder}, task='mail', action='move')
