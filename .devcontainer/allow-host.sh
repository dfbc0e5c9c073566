# Codespaces serves the page under a public host name, and a node refuses names that it does not know.
if [ -n "${CODESPACE_NAME:-}" ]; then
  export MINICHAIN_HTTP_ALLOWED_HOSTS="$CODESPACE_NAME-8091.${GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN:-app.github.dev}"
fi
