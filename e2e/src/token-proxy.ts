import { request as forward, type RequestListener } from 'node:http'

/** Passes requests on to the target if they have the bearer token, like the proxies in front of Restate's HTTP ports. */
export const tokenProxy =
  (target: string, token: string): RequestListener =>
  (request, response) => {
    const { method, headers, url = '' } = request
    if (headers.authorization !== `Bearer ${token}`) return void response.writeHead(401).end()
    const passed = forward(target + url, { method, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    )
    request.pipe(passed.on('error', () => response.destroy()))
  }
