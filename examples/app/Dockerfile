# The application image. First run this in a hearsay checkout:
#   npm pack --pack-destination examples/app
FROM node:26-alpine
WORKDIR /app

COPY hearsay-*.tgz ./
RUN npm install ./hearsay-*.tgz node-cron@4 socket.io@4
COPY app.mjs ./

USER 1000
# No npm or shell in between, so SIGTERM reaches the application.
CMD ["node", "app.mjs"]
