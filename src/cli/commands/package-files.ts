import { fileURLToPath } from 'node:url';

/** The text of `minichain help files`, which locates the installed files. The folder is indented so that it is never wrapped. */
export const PACKAGE_FILES_HELP: string = `The manual and the files for operators are in this folder:
  ${fileURLToPath(new URL('../../..', import.meta.url))}
    README.md                         the contents of the manual
    docs/log/members.md                   how to set up a member
    deploy/systemd/minichain.service  the systemd unit
    deploy/prometheus/alerts.yml      the alert rules
    deploy/grafana/dashboards         the dashboards
    examples                          programs to copy
    dist/sbom.cdx.json                the bundled packages, for scanners`;
