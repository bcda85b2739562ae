# For FullVolumesTest. Run by ruby, it adds jobs until they have been refused for five seconds; sidekiq does them.
require "securerandom"
require "sidekiq"

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
Sidekiq.logger.level = Logger::WARN
Sidekiq.configure_client { |config| config.redis = { network_timeout: 120 } }
Sidekiq.configure_server { |config| config.redis = { network_timeout: 120 } }

class Backlog
  include Sidekiq::Worker

  def perform(name, data)
    $stdout.write(data.size == 8_000 ? "job #{name}\n" : "damaged: #{name}\n")
  end
end

unless Sidekiq.server?
  added_at = Time.now
  (0..).each do |batch|
    names = (0...8).map { |number| "#{ENV.fetch("ROUND")}-#{batch}-#{number}" }
    Sidekiq::Client.push_bulk("class" => Backlog, "args" => names.map { |name| [name, SecureRandom.base64(6_000)] })
    names.each { |name| puts "job #{name}" }
    added_at = Time.now
  rescue Redis::BaseError => error
    abort "refused: #{error.message}" if Time.now - added_at > 5
    sleep 0.2
  end
end
