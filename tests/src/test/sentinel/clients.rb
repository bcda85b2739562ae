# For SentinelClientsTest: prints "CLIENT laddr=HOST:PORT" after each command that succeeds.
# The arguments are the Sentinel ports.
require "redis"

$stdout.sync = true

def repeat(title, role)
  sentinels = ARGV.map { |port| { host: "127.0.0.1", port: port.to_i } }
  client = Redis.new(url: "redis://mymaster", sentinels: sentinels, role: role)
  Thread.new do
    loop do
      begin
        yield client
        print "#{title} #{client.call("CLIENT", "INFO")[/laddr=\S+/]}\n"
      rescue Redis::BaseError => e
        print "#{title} failed: #{e.message}\n"
      end
      sleep 0.2
    end
  end
end

repeat("redis-rb-replica", :slave) { |client| client.get("rb") }
repeat("redis-rb", :master) { |client| client.incr("rb") }.join
