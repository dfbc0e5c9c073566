# Three members, whose votes make blocks final (docs/log/docker.md).
#   export COMPOSE_FILE=docker-compose.yml:deploy/compose.members.yml
#   docker compose up -d --build --wait
# The first start generates the keys, the member list and a network name: see deploy/members/minichain.
x-follower: &follower
  MINICHAIN_LAB_ENABLED: 'false'
  OPTIONAL_MINICHAIN_NETWORK_LOCAL_HOSTS: ''
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1'
  MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'true'
  MINICHAIN_MEMBERS_LIST: /data/members.txt

x-member: &member
  <<: *follower
  MINICHAIN_MEMBERS_FOLDER: /data/member

# /usr/local/sbin precedes the real command in PATH, so `docker compose exec` uses the wrapper too.
x-wrapper: &wrapper ./deploy/members/minichain:/usr/local/sbin/minichain:ro,z

services:
  # These two do not run, but `down -v` deletes every volume that they name.
  lab:
    deploy: { replicas: 0 }
    volumes: ['members-lab:/lab']

  wake:
    deploy: { replicas: 0 }
    volumes: ['members-lab:/lab']

  node1:
    environment: *member
    volumes: ['member1:/data', 'members-lab:/lab', 'founding:/founding', *wrapper]

  node2:
    environment: *member
    volumes: ['member2:/data', 'members-lab:/lab', 'founding:/founding', *wrapper]

  node3:
    environment: *member
    volumes: ['member3:/data', 'members-lab:/lab', 'founding:/founding', *wrapper]

  # Additional nodes follow the members and do not vote.
  node:
    environment: *follower
    volumes: ['founding:/founding', *wrapper]

  prometheus:
    volumes: ['members-prometheus:/prometheus', 'members-lab:/lab:ro']

  grafana:
    environment:
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/minichain/dashboards/members.json
    volumes:
      - ./deploy/grafana/dashboards/members.json:/var/lib/minichain/dashboards/members.json:ro,z
      - members-grafana:/var/lib/grafana

  # Writes to the host's current directory. `docker compose run` starts it; `up` does not.
  auditor-files:
    image: ${MINICHAIN_IMAGE:-minichain:local}
    pull_policy: ${IMAGE_PULL_POLICY:-never}
    profiles: [tools]
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    # SELinux would deny access to the directory, and relabelling is unsafe because it may be the user's home.
    security_opt: ['no-new-privileges:true', 'label=disable']
    healthcheck: { disable: true }
    environment:
      MINICHAIN_URL: http://node1:8091
      MINICHAIN_TOKEN: ${MINICHAIN_HTTP_WRITE_TOKEN:-}
    volumes: [{ type: bind, source: '${PWD:-.}', target: /data }]
    networks: [front]
    entrypoint: [tini, --, sh, -ec]
    command: ['minichain member export --out auditor.txt && cp /app/dist/auditor/verify.html .']

volumes:
  member1: {}
  member2: {}
  member3: {}
  founding: {}
  members-lab: {}
  members-prometheus: {}
  members-grafana: {}
