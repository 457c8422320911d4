services:
  web:
    build: .
    environment:
      HEARSAY_SECRET: ${HEARSAY_SECRET:?create one with hearsay keygen}
      HEARSAY_JOIN: web # The service name resolves to all its containers.
      HEARSAY_JOIN_STALE: 30s # Promises a complete list, at most 30 s old.
    ports: ['3000'] # Each container gets a free host port.
    deploy: { replicas: 3 }
    restart: unless-stopped
    stop_grace_period: 20s
