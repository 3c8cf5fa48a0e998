package dev.staffetta.load.provider;

import dev.staffetta.process.DaemonProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** Debian's Dovecot, configured for throughput: it reuses its login and IMAP processes. */
record Dovecot(MailFormat format, boolean hibernates) {
  enum MailFormat {
    MDBOX,
    MAILDIR
  }

  String description() {
    return "Dovecot: %s, fsync, LMTP, auth cache, reused login and IMAP processes, %s; no quota or Sieve"
        .formatted(formatName(), hibernates ? "imap-hibernate" : "no hibernation");
  }

  /**
   * Starts a server with further environment variables for all its processes, and further settings.
   */
  DaemonProcess launch(
      DovecotInstance server,
      Environment environment,
      Map<String, String> variables,
      String further)
      throws IOException {
    Path directory = server.directory();
    Files.write(
        directory.resolve("users"),
        environment
            .population()
            .lines((address, hash) -> "shared/%s\n{ARGON2ID}%s".formatted(address, hash)));
    // Like SQL, and unlike passwd-file, this driver uses the auth cache and hashes in workers.
    Files.writeString(
        directory.resolve("passdb.conf"),
        """
        uri = file:%s/users
        key hash {
          key = %%u
          format = value
        }
        passdb_fields {
          password = %%{dict:hash}
        }
        """
            .formatted(directory));
    Path settings =
        Files.writeString(
            server.settings(),
            """
        base_dir = %1$s/run
        state_dir = %1$s/state
        log_path = %1$s/dovecot.log
        import_environment = $import_environment DOVECOT_HOSTNAME DOVECOT_HOSTDOMAIN %11$s
        protocols = imap lmtp
        listen = 127.0.0.1
        ssl_cert = <%2$s
        ssl_key = <%3$s
        first_valid_uid = 1
        mail_location = %4$s:~/mail
        maildir_very_dirty_syncs = yes
        mailbox_list_index_very_dirty_syncs = yes
        auth_cache_size = 10M
        auth_cache_verify_password_with_worker = yes
        default_client_limit = %5$d
        default_vsz_limit = 2G
        imap_hibernate_timeout = %6$ds
        passdb {
          driver = dict
          args = %1$s/passdb.conf
        }
        userdb {
          driver = static
          args = uid=mail gid=mail home=%1$s/mail/%%u
        }
        namespace inbox {
          inbox = yes
        }
        service imap-login {
          service_count = 0
          process_min_avail = %7$d
          process_limit = %7$d
          inet_listener imap {
            port = %8$d
          }
          inet_listener imaps {
            port = %9$d
          }
        }
        service imap {
          service_count = 1000
          process_limit = %5$d
          unix_listener imap-master {
            user = $default_internal_user
          }
        }
        service imap-hibernate {
          unix_listener imap-hibernate {
            user = mail
          }
        }
        service auth {
          unix_listener postfix-auth {
            user = postfix
          }
        }
        service lmtp {
          process_min_avail = %7$d
          inet_listener lmtp {
            port = %10$d
          }
          unix_listener lmtp {
            user = postfix
            mode = 0600
          }
        }
        """
                    .formatted(
                        directory,
                        environment.certificate(),
                        environment.key(),
                        formatName(),
                        environment.population().size() / Population.CLASSES + 1_000,
                        hibernates ? 1 : 0,
                        Runtime.getRuntime().availableProcessors(),
                        server.imap(),
                        server.imaps(),
                        server.lmtp(),
                        Programs.assignments(variables))
                + further);
    return new DaemonProcess(
        // The servers of a pair decide by their host names which one holds a user's dsync lock.
        "DOVECOT_HOSTNAME=%1$s DOVECOT_HOSTDOMAIN=%1$s dovecot -c \"$1\"".formatted(server.name()),
        "dovecot -c \"$1\" stop",
        settings,
        directory.resolve("output"),
        directory.resolve("run/master.pid"));
  }

  String formatName() {
    return format.name().toLowerCase(Locale.ROOT);
  }
}
